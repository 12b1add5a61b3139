package sqlite

import (
	"errors"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
)

// urls is how jobs name files and tables of SQLite.
var urls = sqlconn.System{Name: "sqlite", Example: "jdbc:sqlite:/path/file.db", ParseURL: parseURL,
	Quotes: quotes, TableForm: "table, in double quotes", TimeoutUnit: "ms", IsFile: true, IgnoresCase: true,
	FindRelation: findRelation, Syntax: sqltext.Syntax{Quotes: "'\"`["}}

// parseURL reads jdbc:sqlite:/path/file.db?a=b. The database is the path as the job has it,
// the address the absolute one.
func parseURL(text string) (sqlconn.Target, error) {
	t := sqlconn.Target{Parameters: make(map[string]string)}
	rest, ok := text, false
	for _, scheme := range []string{"jdbc:", "sqlite:"} {
		if len(rest) >= len(scheme) && strings.EqualFold(rest[:len(scheme)], scheme) {
			rest, ok = rest[len(scheme):], scheme == "sqlite:"
		}
	}
	if !ok {
		return t, errors.New("a URL begins with jdbc:sqlite: or sqlite:, then comes the path of the file")
	}
	path, query, _ := strings.Cut(rest, "?")
	path = strings.TrimPrefix(strings.TrimPrefix(path, "file:"), "//")
	if path == "" || strings.HasPrefix(path, ":") {
		return t, errors.New("it names no file: a database in memory cannot be shared with weft")
	}
	for pair := range strings.SplitSeq(query, "&") {
		if name, value, _ := strings.Cut(pair, "="); name != "" {
			t.Parameters[strings.ToLower(name)] = value
		}
	}
	absolute, err := filepath.Abs(path)
	t.Database, t.Addresses = path, []string{absolute}
	return t, err
}

// parameters of the JDBC driver of Xerial.
var parameters = sqlconn.Parameters{TLSMode: func(map[string]string) string { return tlsconfig.Off },
	Applied: []string{"busy_timeout", "date_precision"},
	Silent: []string{"cache", "cache_size", "mmap_size", "page_size", "synchronous", "temp_store", "open_mode", "encoding", "transaction_mode",
		"shared_cache", "read_uncommitted"},
	CheckValue: func(name, value string) string {
		if name == "date_precision" && unixDivisor[value] == "" {
			return value + " is none of seconds, milliseconds"
		}
		return ""
	}}
