package postgresql

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

var _ sqlddl.TypeFinder = ddl{}

var serialType = lazyregexp.New(`(?i)^(small|big)?serial[248]?$`)

// LacksType implements sqlddl.TypeFinder. The server refuses the query if more follows the type, such as COLLATE. CREATE
// TABLE then judges the text.
func (ddl) LacksType(ctx context.Context, query sqlddl.Query, declared string) (bool, error) {
	if serialType().MatchString(declared) || strings.Contains(declared, `\`) { // a session may read a backslash as an escape
		return false, nil
	}
	row, err := sqlconn.FirstRow(query(ctx, "SELECT to_regtype("+sqltext.QuoteText(declared)+")::text"))
	if isRefusal(err) {
		return false, nil
	}
	return err == nil && row != nil && row[0] == nil, err
}
