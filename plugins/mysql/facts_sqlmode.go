package mysql

import (
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// The bits of sql_mode that change what a statement means.
const (
	modeANSIQuotes         = 1 << 2
	modeOracle             = 1 << 9
	modeMSSQL              = 1 << 10
	modeNoBackslashEscapes = 1 << 20
	modesStrict            = 1<<21 | 1<<22
	modePadChar            = 1 << 31
)

// syntaxUnder returns how the server reads strings and names under these bits of sql_mode.
func syntaxUnder(sqlMode uint64) sqltext.Syntax {
	own := sqltext.MySQL
	if sqlMode&modeMSSQL != 0 {
		own.Quotes += "["
	}
	own.Escapes = func(text string, start int) bool {
		isString := text[start] == '\'' || text[start] == '"' && sqlMode&modeANSIQuotes == 0
		return isString && sqlMode&modeNoBackslashEscapes == 0
	}
	return own
}
