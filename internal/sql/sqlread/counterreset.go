package sqlread

import (
	"context"
	"math/big"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseRestart returns an error if a table without new rows has restarted its numbering, as after
// TRUNCATE. Its rows below the old position would be skipped. An empty table is fine, and so is
// one that lost only its newest rows.
func (j Job) refuseRestart(ctx context.Context, q Querier, s Split, increment Increment) error {
	table, isTable := j.allRows(s, increment.Column.Name)
	if table == "" || increment.Column.Kind != plugins.KindInt64 && increment.Column.Kind != plugins.KindUint64 && increment.Column.Kind != plugins.KindDecimal {
		return nil // a clock does not begin again
	}
	key := []KeyColumn{increment.Column}
	row, err := q.QueryRow(ctx, s.Endpoint, j.Limit("SELECT 1 FROM "+table+" WHERE "+j.AtOrAfter(key, Tuple{increment.From}), 1))
	if err != nil || row != nil {
		return err
	}
	row, err = q.QueryRow(ctx, s.Endpoint, "SELECT "+j.KeyText(increment.Column.Kind, "MAX("+j.Quote(increment.Column.Name)+")")+" FROM "+table)
	newest := firstCell(row)
	if err != nil || newest == "" {
		return err
	}
	next := ""
	if counter, ok := q.(AutoIncrementer); ok && isTable {
		if next, err = counter.NextAutoIncrement(ctx, s.Endpoint, table, increment.Column.Name); err != nil {
			next = "" // the account may lack the permission
		}
	}
	if !restarted(newest, increment.From, next) {
		return nil
	}
	hint := remedy.Hint("%s lets the job begin again. If the target keeps its old rows, the next run needs %s",
		remedy.Command("position reset", remedy.AnyJob), remedy.Append)
	return sqlconn.Fatal("", plugins.ReasonPosition, hint,
		"the last run ended at %[1]s %[2]s, and the newest row has %[3]s now: the table was emptied and counts from a lower number again", increment.Column.Name, increment.From, newest)
}

// allRows returns the FROM item that reads a column without the job's condition: a table, or the
// job's query if that computes the column. It is "" for a query of several tables.
func (j Job) allRows(s Split, column string) (relation string, isTable bool) {
	if len(j.Endpoints[s.Endpoint].Queries) == 0 {
		return j.FromItem(s), true
	}
	query := j.RawQuery(s)
	named := tableReference().FindAllStringSubmatch(query, -1)
	if len(named) != 1 || sqltext.HasCommaJoin(query, j.Quotes) {
		return "", false
	}
	if !sqltext.HasAlias(query, column, j.Quotes) {
		return named[0][1], true
	}
	if p, ok := sqltext.SplitSelect(query, j.Quotes); ok && !strings.Contains(p.From, "(") && !multiRowSyntax().MatchString(p.Head) {
		return sqltext.Parenthesize(p.Head) + " weft_query", false
	}
	return "", false
}

// restarted reports whether newest is below position because the numbering restarted, and not
// because rows were deleted. The server's counter next decides if it numbers the rows. Otherwise a
// drop of more than 1% is a restart.
func restarted(newest, position, next string) bool {
	n, ok1 := new(big.Rat).SetString(newest)
	p, ok2 := new(big.Rat).SetString(position)
	if !ok1 || !ok2 {
		return false
	}
	if count, ok := new(big.Rat).SetString(next); ok && count.Cmp(n) > 0 {
		return count.Cmp(p) <= 0
	}
	return new(big.Rat).Mul(n, big.NewRat(100, 99)).Cmp(p) < 0
}
