package serverfacts

import (
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// The bits of sql_mode that change what a statement means.
const (
	ModeANSIQuotes         = 1 << 2
	ModeOracle             = 1 << 9
	ModeMSSQL              = 1 << 10
	ModeNoBackslashEscapes = 1 << 20
	ModesStrict            = 1<<21 | 1<<22
	ModePadChar            = 1 << 31
)

// SyntaxUnder returns how the server reads strings and names under these bits of sql_mode.
func SyntaxUnder(sqlMode uint64) sqltext.Syntax {
	own := sqltext.MySQL
	if sqlMode&ModeMSSQL != 0 {
		own.Quotes += "["
	}
	own.Escapes = func(text string, start int) bool {
		isString := text[start] == '\'' || text[start] == '"' && sqlMode&ModeANSIQuotes == 0
		return isString && sqlMode&ModeNoBackslashEscapes == 0
	}
	return own
}
