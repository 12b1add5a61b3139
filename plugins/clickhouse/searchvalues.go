package clickhouse

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ rowsync.ValueSearcher = (*reader)(nil)

// SearchValues implements rowsync.ValueSearcher. It leaves out the lists that would make a query too long.
func (r *reader) SearchValues(lists []plugins.Comparison) {
	const mostBytes = 128 << 10
	var terms []string
	size := 0
	for _, list := range lists {
		term := identifier(list.Column) + " IN (" + join(list.Values, constantText) + ")"
		if size+len(term) <= mostBytes {
			terms, size = append(terms, term), size+len(term)
		}
	}
	r.config.Where = strings.Join(terms, " AND ")
}

func constantText(c plugins.Constant) string {
	if c.IsNumber {
		return c.Text
	}
	return literal(c.Text)
}
