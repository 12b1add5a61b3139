package oracle

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	listenerPort = 1521
	exampleURL   = "jdbc:oracle:thin:@//host:1521/service"
)

var urls = sqlconn.System{Name: "oracle", Port: listenerPort, Example: exampleURL, ParseURL: parseURL,
	Quotes: quotes, TableForm: "table or schema.table, in double quotes", TimeoutUnit: "ms", UserIsSchema: true,
	FindRelation: findRelation, Syntax: syntax}

// Parameters of a Target that parseURL derives. routes has one line for each address of a
// descriptor: the address, a space, and its CONNECT_DATA.
const (
	parameterRoutes   = "routes"
	parameterName     = "connect_string" // what stands behind the @
	parameterProtocol = "protocol"
	parameterWallet   = "wallet_location"
	parameterDNMatch  = "ssl_server_dn_match"
	parameterAdmin    = "tns_admin"
	parameterEncrypt  = "encryption_client"
	parameterChecksum = "crypto_checksum_client"
)

var parameters = sqlconn.Parameters{TLSMode: tlsMode,
	Applied: []string{parameterRoutes, parameterName, parameterProtocol, parameterWallet, parameterDNMatch, parameterAdmin, parameterEncrypt, parameterChecksum,
		"connecttimeout", "sockettimeout"},
	Silent: []string{"useunicode", "characterencoding", "sdu", "failover", "expire_time", "retry_count", "retry_delay", "defaultrowprefetch"},
	Noted: map[string]string{"load_balance": "addresses are tried in their order",
		"ssl_server_cert_dn": "the host name is checked instead; tls.serverName names another one"}}

// aliases are other names of parameters. The prefix oracle.net. may be added to each name.
var aliases = map[string]string{"my_wallet_directory": parameterWallet, "oracle.net.connect_timeout": "connecttimeout", "oracle.jdbc.readtimeout": "sockettimeout"}

func tlsMode(p map[string]string) string {
	switch {
	case p[parameterProtocol] != "tcps":
		return ""
	case slices.Contains([]string{"no", "off", "false"}, strings.ToLower(p[parameterDNMatch])):
		return tlsconfig.VerifyCA
	}
	return tlsconfig.VerifyFull
}

// parseURL reads the URLs of Oracle's JDBC driver, and oracle://user:password@host/service.
func parseURL(text string) (sqlconn.Target, error) {
	scheme, rest := "", text
	if parts := strings.SplitN(text, ":", 4); len(parts) == 4 {
		scheme, rest = strings.ToLower(strings.Join(parts[:3], ":")), parts[3]
	}
	if !slices.Contains([]string{"jdbc:oracle:thin", "jdbc:oracle:oci", "jdbc:oracle:oci8"}, scheme) {
		return sqlconn.ParseURL(text, listenerPort, []string{"jdbc:oracle:thin:@", "oracle://"})
	}
	t := sqlconn.Target{Parameters: make(map[string]string)}
	rest, err := parseLogin(&t, rest)
	if err != nil {
		return t, err
	}
	rest, query, _ := strings.Cut(rest, "?")
	for pair := range strings.SplitSeq(strings.ReplaceAll(query, "&amp;", "&"), "&") {
		name, value, _ := strings.Cut(pair, "=")
		setParameter(&t, name, value)
	}
	t.Parameters[parameterName] = strings.TrimSpace(rest)
	descriptor, err := descriptorOf(t.Parameters[parameterName], adminFolder(t))
	if err == nil {
		err = addRoutes(&t, descriptor)
	}
	return t, err
}

func adminFolder(t sqlconn.Target) string {
	return cmp.Or(t.Parameters[parameterAdmin], os.Getenv("TNS_ADMIN"))
}

// parseLogin reads [user/password]@ and returns what follows. The password may be in quotes.
func parseLogin(t *sqlconn.Target, text string) (rest string, err error) {
	if rest, ok := strings.CutPrefix(text, "@"); ok {
		return rest, nil
	}
	user, rest, _ := strings.Cut(text, "/")
	end := "@"
	if strings.HasPrefix(rest, `"`) {
		rest, end = rest[1:], `"@`
	}
	password, rest, found := strings.Cut(rest, end)
	if server, _, _ := strings.Cut(rest, "?"); !found || strings.Contains(server, "@") {
		return "", errors.New("one @ stands before the server; put a password that holds an @ into the setting password")
	}
	t.User, t.Password, t.IntegratedAuth = user, plugins.NewSecret(password), user == "" // /@alias logs in by a wallet
	return rest, nil
}

func setParameter(t *sqlconn.Target, name, value string) {
	name, value = strings.ToLower(strings.TrimSpace(name)), strings.Trim(value, `" `)
	switch name = cmp.Or(aliases[name], strings.TrimPrefix(name, "oracle.net.")); {
	case value == "":
	case name == "user":
		t.User = value
	case name == "password":
		t.Password = plugins.NewSecret(value)
	default:
		t.Parameters[name] = value
	}
}

// descriptorOf reads what stands behind the @.
func descriptorOf(text, admin string) (node, error) {
	switch {
	case strings.HasPrefix(text, "("):
		n, rest, err := parseNode(text, 0)
		if rest != "" {
			err = errDescriptor
		}
		return n, err
	case strings.ContainsAny(text, ":/"):
		return easyConnect(text)
	case admin == "":
		return node{}, errors.New("an alias needs the folder of tnsnames.ora: add ?TNS_ADMIN=/folder, or write //host:port/service")
	}
	return resolveAlias(admin, text)
}

// easyConnect reads [protocol:]//host1,host2:port/service[:server][/instance] and host:port:SID.
func easyConnect(text string) (node, error) {
	protocol, rest, found := strings.Cut(text, "://")
	if !found {
		protocol, rest = "", strings.TrimPrefix(text, "//")
	}
	hosts, path, hasPath := strings.Cut(rest, "/")
	service, instance, _ := strings.Cut(path, "/")
	service, server, _ := strings.Cut(service, ":")
	sid := ""
	if last := hosts[strings.LastIndexAny(hosts, "],;")+1:]; !hasPath && strings.Count(last, ":") == 2 {
		at := strings.LastIndexByte(hosts, ':')
		hosts, sid = hosts[:at], hosts[at+1:]
	}
	data := node{name: "CONNECT_DATA", children: slices.DeleteFunc([]node{{name: "SERVICE_NAME", value: service}, {name: "SID", value: sid},
		{name: "SERVER", value: server}, {name: "INSTANCE_NAME", value: instance}}, func(n node) bool { return n.value == "" })}
	list, port := []node{data}, ""
	for _, host := range slices.Backward(strings.Split(strings.ReplaceAll(hosts, ";", ","), ",")) { // a port counts for the hosts before it
		if h, p, err := net.SplitHostPort(host); err == nil {
			host, port = h, p
		}
		list = append(list, node{name: "ADDRESS", children: []node{{name: "PROTOCOL", value: protocol}, {name: "HOST", value: host}, {name: "PORT", value: port}}})
	}
	slices.Reverse(list)
	if strings.ContainsAny(text, "()\n") {
		return node{}, errDescriptor
	}
	return node{name: "DESCRIPTION", children: list}, nil
}

// addRoutes adds the addresses and settings of a descriptor.
func addRoutes(t *sqlconn.Target, descriptor node) error {
	var routes strings.Builder
	for _, d := range descriptor.all("DESCRIPTION") {
		t.Database = cmp.Or(t.Database, d.first("SERVICE_NAME").value, d.first("SID").value)
		data := d.first("CONNECT_DATA")
		for _, a := range d.all("ADDRESS") {
			protocol := strings.ToLower(cmp.Or(a.first("PROTOCOL").value, "tcp"))
			if protocol != "tcp" && protocol != "tcps" {
				return fmt.Errorf("the protocol %s is not supported: name the database's own address, with tcp or tcps", protocol)
			}
			if protocol != cmp.Or(t.Parameters[parameterProtocol], protocol) {
				return errors.New("it has addresses with tcp and with tcps: keep one kind")
			}
			host := strings.Trim(a.first("HOST").value, "[] ")
			address, err := sqlconn.ParseAddress(net.JoinHostPort(host, cmp.Or(a.first("PORT").value, fmt.Sprint(listenerPort))), listenerPort)
			if err != nil {
				return err
			}
			t.Addresses, t.Parameters[parameterProtocol] = append(t.Addresses, address), protocol
			if len(data.children) > 0 {
				fmt.Fprintln(&routes, address, data)
			}
		}
		for _, n := range d.first("SECURITY").children {
			setParameter(t, n.name, n.value)
		}
	}
	if t.Parameters[parameterRoutes] = routes.String(); len(t.Addresses) == 0 {
		return errors.New("the descriptor has no DESCRIPTION with an ADDRESS")
	}
	return nil
}

// connectData returns what the listener at an address is asked for.
func connectData(t sqlconn.Target, address string) (string, error) {
	for line := range strings.Lines(t.Parameters[parameterRoutes]) {
		if data, ok := strings.CutPrefix(line, address+" "); ok {
			return strings.TrimSpace(data), nil
		}
	}
	if t.Database == "" || strings.ContainsAny(t.Database, "()=") {
		return "", misconfigured(exampleURL, "the job names no service and no SID")
	}
	return "(CONNECT_DATA=(SERVICE_NAME=" + t.Database + "))", nil
}
