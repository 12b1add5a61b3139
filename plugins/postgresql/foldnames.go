package postgresql

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// folds reports whether a dialect's names are folded to lower case. FlinkX and DataX do not quote
// them, so ORDERS means orders.
func folds(d plugins.Dialect) bool { return d == plugins.DialectFlinkX || d == plugins.DialectDataX }

// fold converts the unquoted parts of a name to lower case, as the server does.
func fold(name string) string {
	parts := strings.Split(name, `"`)
	for i := 0; i < len(parts); i += 2 {
		parts[i] = strings.ToLower(parts[i])
	}
	return strings.Join(parts, `"`)
}

// folded returns the settings with every name folded. Expressions in place of
// columns are left to the server.
func (c *Config) folded() *Config {
	f := *c
	f.Schema, f.Config = fold(c.Schema), sqlread.Folding(fold).Config(c.Config, sqlread.SQL{Quotes: quotes, Syntax: syntax})
	return &f
}
