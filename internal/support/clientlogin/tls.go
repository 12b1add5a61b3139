package clientlogin

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
)

// TLS returns what the settings of psql or mysql add to the TLS of a login. own is what the job states itself. That wins,
// as the arguments of those clients do. The result has PEM texts and no paths, so it holds on every machine of a run.
// The error names a demand that weft cannot obey.
//
// Settings that name another host, port or user do not count, unless the account gets its password from them.
func TLS(a Account, own tlsconfig.TLS, home string, getenv func(string) string) (tlsconfig.TLS, error) {
	if own.Mode == tlsconfig.Off || strings.HasPrefix(a.Host, "/") { // the clients do not encrypt a socket
		return tlsconfig.TLS{}, nil
	}
	a.IsOnlyServer = true // unlike a password, a demand harms no other server
	entries, _ := entriesOf(a.System, home, getenv)
	if found, _ := Find(a, home, getenv); len(entries) == 0 || found.Password == "" && !entries[0].fits(a) {
		return tlsconfig.TLS{}, nil
	}
	find := mysqlDemands
	if a.System == PostgreSQL {
		find = postgresDemands
	}
	d, err := find(own, home, getenv)
	if err != nil {
		return tlsconfig.TLS{}, err
	}
	return d.beyond(own)
}

// option is the value of a client's setting, with the name by which the user knows that setting.
type option struct{ name, value string }

func (o option) refusal() error { return fmt.Errorf("weft cannot obey %s", o.name) }

// read returns the text of the file that the option names.
func (o option) read() (string, error) {
	text, err := os.ReadFile(o.value)
	if err != nil {
		return "", fmt.Errorf("read the file of %s: %w", o.name, err)
	}
	if !tlsconfig.IsPEM(string(text)) {
		return "", fmt.Errorf("the file %s of %s is not in the format PEM", o.value, o.name)
	}
	return string(text), nil
}

// demands are what a client asks of TLS. mode is empty if the client also accepts a plain connection. modeFrom names its option.
type demands struct {
	mode, modeFrom string
	ca, cert, key  option
}

// beyond returns the demands about which a job says nothing, and reads their files.
func (d demands) beyond(own tlsconfig.TLS) (added tlsconfig.TLS, err error) {
	if own.Mode == "" {
		added.Mode, added.ModeFrom = d.mode, d.modeFrom
	}
	if own.CA == "" && d.ca.value != "" && verifies(cmp.Or(own.Mode, d.mode)) {
		if added.CA, err = d.ca.read(); err != nil {
			return added, err
		}
	}
	if own.Cert != "" || d.cert.value == "" {
		return added, nil
	}
	if added.Cert, err = d.cert.read(); err != nil {
		return added, err
	}
	if added.Key, err = d.key.read(); err != nil {
		return added, err
	}
	if _, err := tls.X509KeyPair([]byte(added.Cert), []byte(added.Key)); err != nil {
		return added, fmt.Errorf("weft cannot use %s with %s, which must have no passphrase: %w", d.cert.name, d.key.name, err)
	}
	return added, nil
}

func verifies(mode string) bool { return mode == tlsconfig.VerifyCA || mode == tlsconfig.VerifyFull }

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// postgresVariables has the variable of each keyword of libpq that protects a connection.
var postgresVariables = map[string]string{"sslmode": "PGSSLMODE", "requiressl": "PGREQUIRESSL", "sslrootcert": "PGSSLROOTCERT",
	"sslcert": "PGSSLCERT", "sslkey": "PGSSLKEY", "sslcertmode": "PGSSLCERTMODE", "sslcrl": "PGSSLCRL", "sslcrldir": "PGSSLCRLDIR",
	"ssl_min_protocol_version": "PGSSLMINPROTOCOLVERSION", "channel_binding": "PGCHANNELBINDING", "gssencmode": "PGGSSENCMODE",
	"require_auth": "PGREQUIREAUTH"}

// TLSVariables returns the names of the environment variables that hold demands. None of them holds a secret.
func TLSVariables() []string {
	return append(slices.Sorted(maps.Values(postgresVariables)), "PGSERVICE", "PGSERVICEFILE")
}

// postgresOptions returns the options of libpq by their keywords. Those of the service override the environment.
func postgresOptions(home string, getenv func(string) string) (map[string]option, error) {
	var service map[string]string
	file := cmp.Or(getenv("PGSERVICEFILE"), filepath.Join(home, ".pg_service.conf"))
	if name := getenv("PGSERVICE"); name != "" {
		if service = serviceOptions(file, name); service == nil {
			return nil, fmt.Errorf("weft cannot obey PGSERVICE, because %s has no service %s", file, name)
		}
	}
	options := map[string]option{}
	for keyword, variable := range postgresVariables {
		options[keyword] = option{variable, getenv(variable)}
		if value, ok := service[keyword]; ok {
			options[keyword] = option{keyword + " in " + file, value}
		}
	}
	return options, nil
}

// postgresDemands follows the chapter "SSL Support" of libpq.
func postgresDemands(own tlsconfig.TLS, home string, getenv func(string) string) (d demands, _ error) {
	o, err := postgresOptions(home, getenv)
	if err != nil {
		return d, err
	}
	orDefault := func(keyword, file string) option {
		return option{o[keyword].name, cmp.Or(o[keyword].value, filepath.Join(home, ".postgresql", file))}
	}
	for _, keyword := range []string{"channel_binding", "gssencmode", "sslcertmode"} {
		if o[keyword].value == "require" {
			return d, o[keyword].refusal()
		}
	}
	if o["require_auth"].value != "" {
		return d, o["require_auth"].refusal()
	}
	if least := o["ssl_min_protocol_version"]; strings.EqualFold(least.value, "TLSv1.3") { // weft accepts 1.2
		return d, least.refusal()
	}
	root := orDefault("sslrootcert", "root.crt")
	switch mode := o["sslmode"]; {
	case root.value == "system":
		d.mode, d.modeFrom = tlsconfig.VerifyFull, root.name
	case mode.value == "require", mode.value == "" && strings.HasPrefix(o["requiressl"].value, "1"):
		if d.mode = tlsconfig.Required; exists(root.value) {
			d.mode = tlsconfig.VerifyCA
		}
		if d.modeFrom = mode.name; mode.value == "" {
			d.modeFrom = o["requiressl"].name
		}
	case verifies(mode.value): // weft has the same names for these modes
		d.mode, d.modeFrom = mode.value, mode.name
	case mode.value == "disable" && own.Mode == "":
		return d, nil
	case !slices.Contains([]string{"", "disable", "allow", "prefer"}, mode.value):
		return d, fmt.Errorf("%s has the unknown value %q", mode.name, mode.value)
	}
	// If the job itself asks for a check, the authorities of the system remain its default.
	if root.value != "system" && (own.Mode == "" || o["sslrootcert"].value != "" || exists(root.value)) {
		d.ca = root
	}
	if verifies(cmp.Or(own.Mode, d.mode)) {
		if revoked := orDefault("sslcrl", "root.crl"); exists(revoked.value) {
			return d, fmt.Errorf("weft cannot obey %s, the list of revoked certificates of %s", revoked.value, revoked.name)
		}
		if o["sslcrldir"].value != "" {
			return d, o["sslcrldir"].refusal()
		}
	}
	if cert := orDefault("sslcert", "postgresql.crt"); exists(cert.value) && o["sslcertmode"].value != "disable" {
		d.cert, d.key = cert, orDefault("sslkey", "postgresql.key")
	}
	return d, nil
}

// mysqlModes translates the values of ssl-mode.
var mysqlModes = map[string]string{"DISABLED": "", "PREFERRED": "", "REQUIRED": tlsconfig.Required, "VERIFY_CA": tlsconfig.VerifyCA,
	"VERIFY_IDENTITY": tlsconfig.VerifyFull}

// mysqlDemands reads the options of the clients of MySQL and MariaDB. Where these differ, the stricter one counts.
func mysqlDemands(_ tlsconfig.TLS, home string, _ func(string) string) (d demands, _ error) {
	file := filepath.Join(home, ".my.cnf")
	values, _ := clientOptions(file)
	get := func(name string) option { return option{name + " in " + file, values[name]} }
	mode := get("ssl-mode")
	stated, isKnown := mysqlModes[strings.ToUpper(mode.value)]
	d.ca, d.cert, d.key = get("ssl-ca"), get("ssl-cert"), get("ssl-key")
	d.key.value = cmp.Or(d.key.value, d.cert.value) // one file may have both
	switch {
	case mode.value != "" && !isKnown:
		return d, fmt.Errorf("%s has the unknown value %q", mode.name, mode.value)
	case isOn(values["ssl-verify-server-cert"]):
		d.mode, d.modeFrom = tlsconfig.VerifyFull, get("ssl-verify-server-cert").name
	case strings.EqualFold(mode.value, "DISABLED"), mode.value == "" && values["ssl"] != "" && !isOn(values["ssl"]):
		return demands{}, nil
	case isKnown && stated == "":
	case isKnown:
		d.mode, d.modeFrom = stated, mode.name
	case d.ca.value != "":
		d.mode, d.modeFrom = tlsconfig.VerifyCA, d.ca.name
	case isOn(values["ssl"]):
		d.mode, d.modeFrom = tlsconfig.Required, get("ssl").name
	}
	for _, name := range []string{"ssl-capath", "ssl-cipher", "ssl-crl", "ssl-crlpath", "ssl-fp", "ssl-fplist", "tls-ciphersuites"} {
		if values[name] != "" {
			return d, get(name).refusal()
		}
	}
	if versions := get("tls-version"); versions.value != "" && !strings.Contains(strings.ToLower(versions.value), "tlsv1.2") {
		return d, versions.refusal()
	}
	if fips := get("ssl-fips-mode"); isOn(fips.value) {
		return d, fips.refusal()
	}
	return d, nil
}
