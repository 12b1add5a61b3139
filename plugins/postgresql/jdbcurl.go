package postgresql

import (
	"cmp"
	"errors"
	"net/url"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// quotes enclose the names of PostgreSQL.
const quotes = sqltext.Quotes('"')

// system is how jobs name servers and tables of PostgreSQL.
var system = sqlconn.System{
	Name: "postgresql", Port: 5432, Example: "jdbc:postgresql://host:5432/database", ParseURL: parseURL,
	Quotes: quotes, TableForm: "table or schema.table, in double quotes", TimeoutUnit: "s",
	DefaultSchema: "public", DefaultsToUser: true, LineageScheme: "postgres", Identify: identifySite, FindWait: findWait,
	FindRelation: findRelation, Syntax: syntax,
}

// schemes that are accepted before host, database and parameters.
var schemes = []string{"jdbc:postgresql://", "postgresql://", "jdbc:pgsql://", "postgres://",
	"greenplum://", "jdbc:pivotal:greenplum://", "kingbase://", "jdbc:kingbase8://", "opengauss://", "jdbc:opengauss://", "jdbc:polardb://"}

// ports has the relatives with a default port of their own.
var ports = map[string]int{"kingbase": 54321, "kingbase8": 54321}

// fromPivotal rewrites jdbc:pivotal:greenplum://host;DatabaseName=d, the form of Greenplum's own driver. Its other
// properties are refused, because they include encryption.
func fromPivotal(text string) (string, error) {
	server, property, found := strings.Cut(strings.TrimRight(text, "; "), ";")
	if !found {
		return server, nil
	}
	name, database, _ := strings.Cut(property, "=")
	if !strings.EqualFold(name, "DatabaseName") || strings.Contains(database, ";") {
		return "", errors.New("only the property DatabaseName is understood; write greenplum://host/database, with the parameters of PostgreSQL")
	}
	return strings.TrimSuffix(server, "/") + "/" + url.PathEscape(database), nil
}

// parseURL also reads the parameter currentSchema, a search path.
func parseURL(text string) (t sqlconn.Target, err error) {
	product := sqlconn.ProductOf(text)
	if product == "pivotal" {
		if text, err = fromPivotal(text); err != nil {
			return t, err
		}
	}
	t, err = sqlconn.ParseURL(text, cmp.Or(ports[product], 5432), schemes)
	schema, _, several := strings.Cut(cmp.Or(t.Parameters["currentschema"], t.Parameters["searchpath"]), ",")
	t.HasSearchPath = several
	t.Schema = strings.Trim(strings.TrimSpace(schema), `"`)
	return t, err
}

// urlSettings returns statements for pgjdbc's session settings: the search path for the job's SQL, and
// options such as -c search_path=sales.
func urlSettings(t sqlconn.Target) []string {
	var list []string
	set := func(name, value string) {
		list = append(list, "SELECT set_config("+sqltext.QuoteText(name)+", "+sqltext.QuoteText(value)+", false)")
	}
	for field := range strings.FieldsSeq(t.Parameters["options"]) {
		field = strings.TrimPrefix(strings.TrimPrefix(field, "-c"), "--")
		if name, value, ok := strings.Cut(field, "="); ok {
			set(name, value)
		}
	}
	if path := cmp.Or(t.Parameters["currentschema"], t.Parameters["searchpath"]); path != "" {
		set("search_path", path)
	}
	return list
}

// applyParameters fills in tls.mode and tls.ca from the first URL, and notes
// parameters that have no effect.
func (c *Config) applyParameters(endpoints []sqlconn.Endpoint) []plugins.Finding {
	_, found := c.ApplyParameters(parameters, endpoints)
	for _, e := range endpoints {
		for _, t := range e.Targets {
			c.TLS.CA = cmp.Or(c.TLS.CA, t.Parameters["sslrootcert"])
		}
	}
	return append(found, c.TLS.Validate("tls.mode")...)
}

// parameters of pgjdbc.
var parameters = sqlconn.Parameters{TLSMode: tlsMode, Silent: silent, Noted: noted,
	Applied: []string{"ssl", "sslmode", "sslrootcert", "connecttimeout", "sockettimeout", "currentschema", "searchpath", "options"}}

// tlsMode translates pgjdbc's settings to a mode; "" if they say nothing.
func tlsMode(p map[string]string) string {
	switch mode := strings.ToLower(p["sslmode"]); mode {
	case "disable":
		return tlsconfig.Off
	case "allow", "prefer":
		return tlsconfig.Preferred
	case "require":
		return tlsconfig.Required
	case "verify-ca":
		return tlsconfig.VerifyCA
	case "verify-full":
		return tlsconfig.VerifyFull
	case "":
	default:
		return "sslmode=" + p["sslmode"]
	}
	switch ssl := strings.ToLower(p["ssl"]); ssl {
	case "true":
		return tlsconfig.VerifyFull
	case "false":
		return tlsconfig.Off
	case "":
		return ""
	}
	return "ssl=" + p["ssl"]
}

// silent lists parameters of pgjdbc that are ignored without a note: write batching, caches, fetch
// sizes, encodings.
var silent = []string{"rewritebatchedinserts", "rewritebatchedstatements", "preparethreshold", "preparedstatementcachequeries",
	"preparedstatementcachesizemib", "defaultrowfetchsize", "binarytransfer", "tcpkeepalive", "applicationname", "loginTimeout",
	"logintimeout", "autosave", "stringtype", "useunicode", "characterencoding", "charset", "loadbalancehosts", "loglevel",
	"loggerlevel", "adaptivefetch", "readonly", "assumeminserverversion", "reversequery", "gssencmode"}

// noted lists parameters whose behaviour is fixed in weft.
var noted = map[string]string{
	"sslcert":          "set tls.cert and tls.key to PEM files instead",
	"sslkey":           "set tls.cert and tls.key to PEM files instead",
	"targetservertype": "the addresses are tried in their order; the first that answers is taken",
	"servertimezone":   "a timestamp is wall-clock time and is never shifted, a timestamptz is an instant",
}
