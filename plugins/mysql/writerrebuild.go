package mysql

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// A table is built anew as a copy, which one RENAME puts in its place. Views and privileges know a table by its name, so
// they stay. Triggers and foreign keys would follow the old table.

var rebuilder = &sqlwrite.Rebuilder{Run: rebuild, FindLoss: findTrigger, KeyText: keyDigest}

// withShortWaits is sqlwrite.System.WithShortWaits.
func withShortWaits(ctx context.Context, c sqlwrite.Conn, run func() error) error {
	return withVariable(ctx, c, "lock_wait_timeout", "2", run)
}

func findTrigger(ctx context.Context, c sqlwrite.Conn, t sqlconn.Table) (string, error) {
	name, err := triggerOf(ctx, c, t)
	return pick(name == "", "", "its triggers, such as "+name), err
}

// keyDigest is short, because the server gives a derived table no index on a long text.
func keyDigest(columns []sqlwrite.TargetColumn) string {
	var texts []string
	for _, c := range columns {
		text := pick(c.Kind == plugins.KindString && c.Bits == 0, "CONVERT(%s USING utf8mb4)", "CAST(%s AS BINARY)")
		texts = append(texts, "IFNULL(HEX("+fmt.Sprintf(text, quote(c.Name))+"), 'N')")
	}
	return "UNHEX(SHA2(CONCAT_WS(',', " + strings.Join(texts, ", ") + "), 224))"
}

// shownIndex is an index beside the primary key, with its line in SHOW CREATE TABLE.
type shownIndex struct{ name, firstColumn, definition string }

var shownIndexStart = lazyregexp.New(`^  (?:[A-Z]+ )?KEY `)

func shownIndexes(ctx context.Context, c sqlwrite.Conn, t *sqlddl.Table) (indexes []shownIndex, _ error) {
	shown, err := sqlconn.FirstRow(c.Query(ctx, "SHOW CREATE TABLE "+t.Name.Quoted(quotes)))
	if err != nil {
		return nil, err
	}
	for line := range strings.SplitSeq(sqlconn.Text(shown[1]), "\n") {
		start := shownIndexStart().FindString(line)
		name, length := quotes.CutName(line[len(start):])
		if start == "" || length == 0 {
			continue
		}
		first, _ := quotes.CutName(strings.TrimPrefix(line[len(start)+length:], " ("))
		indexes = append(indexes, shownIndex{name: name, firstColumn: first, definition: strings.TrimSuffix(line, ",")})
	}
	return indexes, nil
}

func rebuild(ctx context.Context, s sqlwrite.Session, r *sqlwrite.Rebuild) error {
	if isHidden, err := hasOnlyHiddenKeys(ctx, s, r.Have.Name); err != nil {
		return err
	} else if isHidden {
		return sqlconn.Fatal("", plugins.ReasonPermission, "the table is as it was. "+seeChildrenHint,
			"table %s must be built anew, and would lose the foreign key of a table that the account cannot see", r.Have.Name)
	}
	indexes, err := shownIndexes(ctx, s, r.Have)
	if err != nil {
		return err
	}
	clauses, indexes := newDDL(s).(ddl).reshape(r, indexes)
	table, next := r.Have.Name.Quoted(quotes), r.Spare.Quoted(quotes)
	statements := append([]string{"CREATE TABLE " + next + " LIKE " + table}, alterSQL(&sqlddl.Table{Name: r.Spare}, clauses)...)
	if err := sqlwrite.ExecAll(ctx, s, statements...); err != nil {
		return err
	}
	if err := r.Fill(ctx, next, table); err != nil {
		return err
	}
	for _, index := range indexes {
		if err := r.Restore(ctx, "index", index.name, "ALTER TABLE "+next+" ADD"+index.definition); err != nil {
			return err
		}
	}
	between := sqlconn.Table{Schema: r.Spare.Schema, Name: "_weft_" + strings.ToLower(rand.Text())}.Quoted(quotes)
	return r.Patiently(ctx, func() error {
		if err := r.Confirm(ctx); err != nil {
			return err
		}
		return sqlwrite.ExecAll(ctx, s, "RENAME TABLE "+table+" TO "+between+", "+next+" TO "+table+", "+between+" TO "+next)
	})
}

// reshape returns the clauses that give the empty copy its new columns and key, and the indexes that they drop.
func (d ddl) reshape(r *sqlwrite.Rebuild, indexes []shownIndex) (clauses []string, dropped []shownIndex) {
	key := r.Have.Key
	if r.ChangesKey {
		key = r.Design.Key
		if len(r.Have.Key) > 0 {
			clauses = append(clauses, "DROP PRIMARY KEY")
		}
		if len(key) > 0 {
			clauses = append(clauses, "ADD PRIMARY KEY ("+quotes.QuoteAll(key)+")")
		}
	}
	isNumbered := map[string]bool{}
	for _, c := range r.Have.Columns {
		isNumbered[c.Name] = c.Identity != nil
	}
	for _, change := range r.Changes {
		c := change.New
		if c.Rest == unknownAttributes {
			c.Rest = ""
		}
		isNumbered[c.Name] = c.Identity != nil
		clauses = append(clauses, pick(change.Old == nil, "ADD ", "MODIFY ")+d.columnSQL(d.withCharset(c), ""))
	}
	for _, c := range r.Dropped {
		delete(isNumbered, c.Name)
		clauses = append(clauses, "DROP "+quote(c.Name))
	}
	// A numbered column must begin an index at all times.
	if len(key) > 0 {
		delete(isNumbered, key[0])
	}
	for _, index := range indexes {
		if isNumbered[index.firstColumn] {
			delete(isNumbered, index.firstColumn)
			continue
		}
		clauses = append(clauses, "DROP KEY "+quote(index.name))
		dropped = append(dropped, index)
	}
	for name, needsIndex := range isNumbered {
		if needsIndex {
			clauses = append(clauses, "ADD KEY ("+quote(name)+")")
		}
	}
	return clauses, dropped
}
