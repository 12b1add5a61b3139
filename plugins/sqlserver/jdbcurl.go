package sqlserver

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

const defaultPort = 1433

// urls is how jobs name servers and tables. The address of a named instance without a port
// is host:INSTANCE.
var urls = sqlconn.System{Name: "sqlserver", Port: defaultPort, Example: "jdbc:sqlserver://host:1433;databaseName=database", ParseURL: parseURL,
	Quotes: quotes, ThreePartNames: true, TableForm: "table or schema.table, in brackets", TimeoutUnit: "ms",
	IgnoresCase: true, DefaultSchema: "dbo", LineageScheme: "mssql", FindRelation: findRelation, Syntax: sqltext.Syntax{Quotes: `'"[`}}

// The beginnings of URLs: of Microsoft's driver, of weft's short form and of jTDS.
const (
	schemeMicrosoft = "jdbc:sqlserver://"
	schemeShort     = "sqlserver://"
	schemeJTDS      = "jdbc:jtds:sqlserver://"
)

// synonyms maps other names of properties to those of Microsoft's driver.
var synonyms = map[string]string{"database": "databasename", "server": "servername", "port": "portnumber", "instance": "instancename",
	"username": "user", "appname": "applicationname", "wsid": "workstationid", "domainname": "domain"}

// parseURL reads jdbc:sqlserver://host\instance:port;name=value, jTDS's
// jdbc:jtds:sqlserver://host:port/database;name=value, and sqlserver://host/database?name=value.
func parseURL(text string) (sqlconn.Target, error) {
	for _, scheme := range []string{schemeMicrosoft, schemeShort, schemeJTDS} {
		if len(text) < len(scheme) || !strings.EqualFold(text[:len(scheme)], scheme) {
			continue
		}
		server, rest, _ := strings.Cut(text[len(scheme):], ";")
		if scheme == schemeShort && (strings.ContainsAny(server, "?@") || rest == "" && !strings.Contains(server, `\`)) {
			return parseShortURL(text)
		}
		if strings.ContainsAny(server, "?@=") {
			return sqlconn.Target{}, errors.New("user, password and other properties follow the host as ;name=value")
		}
		p, err := parseProperties(rest)
		if err != nil {
			return sqlconn.Target{}, err
		}
		if scheme == schemeJTDS && p["sockettimeout"] != "" {
			p["sockettimeout"] += "000" // jTDS counts seconds
		}
		t := sqlconn.Target{Parameters: p, User: take(p, "user"), Password: plugins.NewSecret(take(p, "password"))}
		server, t.Database, _ = strings.Cut(strings.TrimSpace(server), "/")
		address, err := addressOf(cmp.Or(take(p, "servername"), server), take(p, "instancename"), take(p, "portnumber"))
		if err != nil {
			return t, err
		}
		t.Addresses = []string{address}
		return t, applyProperties(&t)
	}
	return sqlconn.Target{}, fmt.Errorf("a URL begins with %s, %s or %s", schemeMicrosoft, schemeJTDS, schemeShort)
}

func parseShortURL(text string) (sqlconn.Target, error) {
	t, err := sqlconn.ParseURL(text, defaultPort, []string{schemeShort, schemeMicrosoft})
	if err != nil {
		return t, err
	}
	for other, name := range synonyms {
		if value := take(t.Parameters, other); value != "" {
			t.Parameters[name] = value
		}
	}
	// In the URLs of go-mssqldb the path is an instance, and the database a parameter.
	if t.Parameters["instancename"] != "" || t.Database != "" && t.Parameters["databasename"] != "" || strings.Contains(t.Addresses[0], `\`) {
		return t, errors.New("write a named instance as jdbc:sqlserver://host;instanceName=name;databaseName=database")
	}
	return t, applyProperties(&t)
}

// take removes a property and returns its value.
func take(p map[string]string, name string) string {
	value := p[name]
	delete(p, name)
	return value
}

// property is name=value or name={value}, in which }} stands for }.
var property = lazyregexp.New(`^([\w .-]+)=\s*(?:\{((?:[^}]|\}\})*)\}\s*|([^{;\s][^;]*)?)(?:;|$)`)

// parseProperties reads name=value;name={value}. Its error quotes nothing, because any part
// may belong to a password.
func parseProperties(text string) (map[string]string, error) {
	p := make(map[string]string)
	for n := 1; ; n++ {
		if text = strings.TrimLeft(text, "; "); text == "" {
			return p, nil
		}
		m := property().FindStringSubmatch(text)
		if m == nil {
			return nil, fmt.Errorf("property %d is not name=value; put a value that contains ; in braces", n)
		}
		name := strings.ToLower(strings.TrimSpace(m[1]))
		p[cmp.Or(synonyms[name], name)] = strings.ReplaceAll(m[2], "}}", "}") + strings.TrimSpace(m[3])
		text = text[len(m[0]):]
	}
}

// addressOf returns host:port, or host:INSTANCE. server is host[\instance][:port]. A port wins
// over an instance, as in Microsoft's driver.
func addressOf(server, instance, port string) (string, error) {
	if i := strings.LastIndexByte(server, ':'); i >= 0 && !strings.HasSuffix(server, "]") && net.ParseIP(server) == nil {
		server, port = server[:i], cmp.Or(port, server[i+1:])
	}
	host, named, _ := strings.Cut(server, `\`)
	host, instance = strings.Trim(host, "[]"), cmp.Or(instance, named)
	if instance != "" && port == "" && host != "" {
		return net.JoinHostPort(host, strings.ToUpper(instance)), nil
	}
	return sqlconn.ParseAddress(net.JoinHostPort(host, cmp.Or(port, strconv.Itoa(defaultPort))), defaultPort)
}

// choices are the values of properties that decide about security. Any other value is refused.
var choices = map[string][]string{
	"encrypt":                {"true", "false", "strict", "mandatory", "optional", "yes", "no", "disable"},
	"trustservercertificate": {"true", "false"},
	"ssl":                    {"off", "request", "require", "authenticate"},
	"sslprotocol":            {"tls", "tlsv1", "tlsv1.1", "tlsv1.2", "tlsv1.3"},
	"integratedsecurity":     {"true", "false"},
	"usekerberos":            {"true", "false"},
	"authenticationscheme":   {"javakerberos", "ntlm", "nativeauthentication"},
	"authentication":         {"notspecified", "sqlpassword"},
	"applicationintent":      {"readonly", "readwrite"},
	// The driver would deliver the encrypted bytes.
	"columnencryptionsetting": {"disabled"},
}

// applyProperties checks the properties of a URL, and completes the target with them.
func applyProperties(t *sqlconn.Target) error {
	p := t.Parameters
	for _, name := range slices.Sorted(maps.Keys(choices)) {
		if value, ok := p[name]; ok {
			if p[name] = strings.ToLower(value); !slices.Contains(choices[name], p[name]) {
				return fmt.Errorf("weft supports these values of the property %s: %s", name, strings.Join(choices[name], ", "))
			}
		}
	}
	t.Database = cmp.Or(take(p, "databasename"), t.Database)
	t.IntegratedAuth = p["integratedsecurity"] == "true" && p["authenticationscheme"] != "ntlm" || p["usekerberos"] == "true"
	if seconds := take(p, "logintimeout"); seconds != "" {
		p["connecttimeout"] = seconds + "000"
	}
	if partner := take(p, "failoverpartner"); partner != "" {
		address, err := addressOf(partner, "", "")
		if err != nil {
			return fmt.Errorf("failoverPartner: %w", err)
		}
		t.Addresses = append(t.Addresses, address)
	}
	return nil
}

// tlsMode translates the properties of both JDBC drivers.
func tlsMode(p map[string]string) string {
	switch p["encrypt"] {
	case "true", "mandatory", "yes":
		if p["trustservercertificate"] == "true" {
			return tlsconfig.Required
		}
		return tlsconfig.VerifyFull
	case "strict":
		return tlsconfig.VerifyFull
	case "disable":
		return tlsconfig.Off
	}
	return map[string]string{"off": tlsconfig.Off, "require": tlsconfig.Required, "authenticate": tlsconfig.VerifyCA}[p["ssl"]]
}

// parameters says what weft makes of the properties.
var parameters = sqlconn.Parameters{TLSMode: tlsMode,
	Applied: slices.AppendSeq([]string{"hostnameincertificate", "applicationname", "workstationid", "connecttimeout", "sockettimeout",
		"domain", "serverspn", "realm", "keytab", "krb5conf"}, maps.Keys(choices)),
	Silent: []string{"selectmethod", "responsebuffering", "sendstringparametersasunicode", "sendtimeasdatetime", "usebulkcopyforbatchinsert",
		"packetsize", "usecursors", "uselobs", "usentlmv2", "preparesql", "tds", "charset", "multisubnetfailover", "truststorepassword", "truststoretype"},
	Noted: map[string]string{
		"truststore":            "weft reads no Java key store; give the certificate as a PEM file in tls.ca",
		"servercertificate":     "give this file in tls.ca",
		"jaasconfigurationname": "weft reads no JAAS file; give a password, or the property keytab",
		"querytimeout":          "use the setting queryTimeOut",
	}}
