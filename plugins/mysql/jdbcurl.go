package mysql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// quotes enclose the names of MySQL.
const quotes = sqltext.Quotes('`')

// system is how jobs name servers and tables of MySQL.
var system = sqlconn.System{
	Name: "mysql", Port: 3306, Example: "jdbc:mysql://host:3306/database", ParseURL: parseURL,
	Quotes: quotes, TableForm: "table or database.table, in backticks", TimeoutUnit: "ms", DatabaseIsSchema: true,
	Identify: identifySite, FindWait: findWait, FindRelation: findRelation, Syntax: syntax,
}

// schemes that are accepted before host, database and parameters. The kinds
// of clustering that Connector/J has are all read as "try in this order".
var schemes = []string{"jdbc:mysql://", "mysql://", "jdbc:mariadb://", "mariadb://", "jdbc:mysql:loadbalance://",
	"jdbc:mysql:replication://", "jdbc:mysql:failover://", "jdbc:mariadb:failover://",
	"jdbc:oceanbase://", "oceanbase://", "tidb://", "jdbc:polardb://", "polardb://"}

// ports has the relatives with a default port of their own.
var ports = map[string]int{"oceanbase": 2881, "tidb": 4000}

func parseURL(text string) (sqlconn.Target, error) {
	return sqlconn.ParseURL(text, cmp.Or(ports[sqlconn.ProductOf(text)], 3306), schemes)
}

// applyParameters fills in zeroDate and tls.mode from the first URL, and
// notes parameters that have no effect.
func (c *Config) applyParameters(endpoints []sqlconn.Endpoint) []plugins.Finding {
	modeKey, found := c.ApplyParameters(parameters, endpoints)
	for _, e := range endpoints {
		for _, t := range e.Targets {
			c.ZeroDate = cmp.Or(c.ZeroDate, zeroDateOf(t.Parameters["zerodatetimebehavior"]))
		}
	}
	if c.ZeroDate == "" {
		c.ZeroDate, c.mayKeepDates = string(zeroNull), true
	}
	return append(found, c.TLS.Validate(modeKey)...)
}

// zeroDateOf translates Connector/J's zeroDateTimeBehavior; "" if it says
// nothing.
func zeroDateOf(behavior string) string {
	switch strings.ToLower(strings.ReplaceAll(behavior, "_", "")) {
	case "converttonull":
		return string(zeroNull)
	case "exception":
		return string(zeroError)
	case "round":
		return string(zeroMin)
	}
	return ""
}

// parameters of Connector/J.
var parameters = sqlconn.Parameters{TLSMode: tlsMode, Silent: silent, Noted: noted, CheckValue: checkParameter,
	Applied: []string{"usessl", "requiressl", "sslmode", "verifyservercertificate", "zerodatetimebehavior",
		"connecttimeout", "sockettimeout", "sessionvariables", "allowmultiqueries"}}

// tlsMode translates Connector/J's settings to a mode; "" if they say nothing.
// sslMode is the one of version 8, the others are those of version 5.
func tlsMode(p map[string]string) string {
	switch mode := strings.ToUpper(p["sslmode"]); mode {
	case "DISABLED", "DISABLE":
		return tlsconfig.Off
	case "PREFERRED":
		return tlsconfig.Preferred
	case "REQUIRED", "TRUST":
		return tlsconfig.Required
	case "VERIFY_CA", "VERIFY-CA":
		return tlsconfig.VerifyCA
	case "VERIFY_IDENTITY", "VERIFY-FULL":
		return tlsconfig.VerifyFull
	case "":
	default:
		return "sslMode=" + p["sslmode"]
	}
	switch yes := func(name string) bool { return strings.EqualFold(p[name], "true") }; {
	case strings.EqualFold(p["usessl"], "false"):
		return tlsconfig.Off
	case yes("usessl") && yes("verifyservercertificate"):
		return tlsconfig.VerifyCA
	case yes("usessl") && yes("requiressl"):
		return tlsconfig.Required
	case yes("usessl"):
		return tlsconfig.Preferred
	case p["usessl"] != "":
		return "useSSL=" + p["usessl"]
	}
	return ""
}

// silent lists parameters of Connector/J that are ignored without a note: encodings (always
// utf8mb4), write batching, cursors, pools and caches.
var silent = []string{"useunicode", "characterencoding", "usecursorfetch", "rewritebatchedstatements", "autoreconnect",
	"failoverreadonly", "allowpublickeyretrieval", "useserverprepstmts", "cacheprepstmts",
	"prepstmtcachesize", "prepstmtcachesqllimit", "useoldaliasmetadatabehavior", "nullcatalogmeanscurrent",
	"useinformationschema", "usecompression", "maxreconnects", "tcpkeepalive", "defaultfetchsize", "characterset",
	"uselocalsessionstate", "maintaintimestats", "elidesetautocommits", "cacheserverconfiguration", "remarks",
	"useaffectedrows", "dontracktopenresources", "autoreconnectforpools", "permitmysqlscheme"}

// noted lists parameters whose behaviour is fixed in weft.
var noted = map[string]string{
	"servertimezone":                   "a DATETIME is wall-clock time and is never shifted, a TIMESTAMP is an instant",
	"uselegacydatetimecode":            "a DATETIME is wall-clock time and is never shifted, a TIMESTAMP is an instant",
	"usetimezone":                      "a DATETIME is wall-clock time and is never shifted, a TIMESTAMP is an instant",
	"usejdbccomplianttimezoneshift":    "a DATETIME is wall-clock time and is never shifted, a TIMESTAMP is an instant",
	"usegmtmillisfordatetimes":         "a DATETIME is wall-clock time and is never shifted, a TIMESTAMP is an instant",
	"connectiontimezone":               "a DATETIME is wall-clock time and is never shifted, a TIMESTAMP is an instant",
	"forceconnectiontimezonetosession": "a DATETIME is wall-clock time and is never shifted, a TIMESTAMP is an instant",
	"tinyint1isbit":                    "a TINYINT(1) stays an integer",
	"transformedbitisboolean":          "a BIT stays an integer",
	"yearisdatetype":                   "a YEAR is an integer",
}

// encodings are the names of character sets, of Java and of MySQL, without
// dashes and underscores, that Connector/J takes (CharsetMapping).
var encodings = strings.Fields(`utf8 utf8mb3 utf8mb4 cesu8 utf16 utf16le utf16be utf32 ucs2 unicodebig ascii usascii latin1 latin2 latin5 latin7
	iso88591 iso88592 iso88597 iso88598 iso88599 iso885913 iso885915 gbk gb2312 gb18030 euccn cp936 ms936 big5 eucjp eucjplinux eucjpms ujis sjis
	shiftjis cp932 ms932 windows31j euckr cp949 ms949 tis620 koi8r koi8u cp850 cp852 cp866 cp1250 cp1251 cp1252 cp1256 cp1257 windows1250
	windows1251 windows1252 windows1256 windows1257 windows949 windows936 hebrew greek armscii8 geostd8 swe7 dec8 hp8 keybcs2 macroman macce binary`)

// shortZones are the ids of zones of Java (ZoneId.SHORT_IDS) and words of
// Connector/J that the zone database does not have.
var shortZones = strings.Fields(`act aet agt art ast bet bst cat cnt cst ctt eat ect iet ist jst mit net nst plt pnt prt pst sst vst
	local server utc gmt z hkt kst`)

// zoneOffset is GMT+8, UTC+08:00, +0800; a + that was not escaped has become a
// space.
var zoneOffset = lazyregexp.New(`^(?i:gmt|utc|ut)?[+ -][0-9]{1,2}(:?[0-9]{2})?$`)

// checkParameter describes a probable typo: a value of an ignored parameter that Connector/J would
// reject. Otherwise it returns "".
func checkParameter(name, value string) string {
	switch name {
	case "characterencoding", "characterset":
		known := slices.Contains(encodings, strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(value)))
		if value != "" && !known {
			return fmt.Sprintf("nobody knows the encoding %q; text is always read as utf8mb4", value)
		}
	case "servertimezone", "connectiontimezone":
		_, err := time.LoadLocation(value)
		if err != nil && !zoneOffset().MatchString(value) && !slices.Contains(shortZones, strings.ToLower(value)) {
			return fmt.Sprintf("nobody knows the zone %q; %s", value, noted[name])
		}
	}
	return ""
}
