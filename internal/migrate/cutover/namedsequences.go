package cutover

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// This file sets the sequences whose columns the user has named, because no catalog shows where the application uses them.

// anyName stands for each table that has a column, and for each sequence that nothing else sets.
const anyName = "*"

// sequenceColumns is one entry of Options.Sequences.
type sequenceColumns struct {
	name    string
	columns []idColumn
}

// idColumn is a column of the target that has numbers of a sequence.
type idColumn struct {
	table sqlconn.Table
	name  string
}

func sequenceError(format string, args ...any) error {
	return usageError("write --sequence NAME=TABLE.COLUMN, with the names in the target. Commas separate several columns", "--sequence: "+format, args...)
}

// readSequenceColumns finds the columns of Options.Sequences in the target.
func (c *cutover) readSequenceColumns(ctx context.Context) error {
	if len(c.Sequences) == 0 {
		return nil
	}
	described := make([]*sqldb.Table, len(c.tables))
	for i, t := range c.tables {
		err := c.withDatabaseOf(t, func(db *sqldb.Database) (err error) {
			described[i], err = db.DescribeTarget(ctx)
			return err
		})
		if err != nil && plugins.ReasonOf(err) != plugins.ReasonNotFound { // another check names a missing table
			return err
		}
	}
	for _, entry := range c.Sequences {
		name, list, hasColumns := strings.Cut(entry, "=")
		if name == "" || !hasColumns {
			return sequenceError("%q names no column", entry)
		}
		named := sequenceColumns{name: name}
		for column := range strings.SplitSeq(list, ",") {
			found, err := c.findIDColumns(described, strings.TrimSpace(column))
			if err != nil {
				return err
			}
			named.columns = append(named.columns, found...)
		}
		c.named = append(c.named, named)
	}
	return c.withDatabase(func(target *sqldb.Database) error {
		_, err := c.findNamedSequences(ctx, target, nil)
		return err
	})
}

// findIDColumns returns the columns that TABLE.COLUMN means. described has the target of each table, or nil.
func (m *mirror) findIDColumns(described []*sqldb.Table, text string) (found []idColumn, _ error) {
	table, name, ok := strings.CutLast(text, ".")
	if !ok {
		return nil, sequenceError("%q names no table", text)
	}
	for i, t := range m.tables {
		if described[i] == nil || table != anyName && !strings.EqualFold(table, t.name) && !strings.EqualFold(table, t.target.Name) {
			continue
		}
		column, exists := described[i].Column(name)
		if exists && slices.Contains([]plugins.Kind{plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal}, column.Kind) {
			found = append(found, idColumn{t.target, column.Name})
		}
	}
	if found == nil {
		return nil, sequenceError("no moved table has a column of numbers %s", text)
	}
	return found, nil
}

// findNamedSequences returns the columns of each sequence that the user has named. unset are the sequences that anyName means.
func (c *cutover) findNamedSequences(ctx context.Context, target *sqldb.Database, unset []sqlconn.Table) (map[sqlconn.Table][]idColumn, error) {
	if c.named == nil {
		return nil, nil
	}
	var all []sqlconn.Table
	for _, group := range bySchema(c.tables) {
		list, err := target.SchemaSystem().Sequences.List(ctx, target.QuerySchema, group[0].target.Schema, false)
		if err != nil {
			return nil, err
		}
		all = append(all, list...)
	}
	columns, ofOthers := map[sqlconn.Table][]idColumn{}, []idColumn(nil)
	for _, named := range c.named {
		if named.name == anyName {
			ofOthers = append(ofOthers, named.columns...)
			continue
		}
		meant := slices.DeleteFunc(slices.Clone(all), func(s sqlconn.Table) bool {
			return !strings.EqualFold(named.name, s.Name) && !strings.EqualFold(named.name, s.Schema+"."+s.Name)
		})
		if len(meant) == 0 {
			return nil, sequenceError("the target has no sequence %s", named.name)
		}
		for _, sequence := range meant {
			columns[sequence] = append(columns[sequence], named.columns...)
		}
	}
	for _, sequence := range unset {
		if columns[sequence] == nil && ofOthers != nil {
			columns[sequence] = ofOthers
		}
	}
	return columns, nil
}

// idRanges reads the lowest or the highest number of each column once.
type idRanges struct {
	target *sqldb.Database
	known  map[string]*big.Int
}

// advance lets a sequence go on beyond the numbers of its columns. A dry run only reads the sequence.
func (r idRanges) advance(ctx context.Context, sequence sqlconn.Table, columns []idColumn, isDryRun bool) error {
	have, err := readSequence(ctx, r.target, sequence)
	if err != nil {
		return fmt.Errorf("it cannot be read in the target: %w", err)
	}
	if isDryRun {
		return nil
	}
	want := sqlconn.Counter{Step: have.Step}
	for _, column := range columns {
		last, err := r.last(ctx, column, have.Step < 0)
		if err != nil {
			return err
		}
		if last == nil {
			continue
		}
		if next := new(big.Int).Add(last, big.NewInt(cmp.Or(have.Step, 1))).String(); want.IsBehind(sqlconn.Counter{Next: next}) {
			want.Next = next
		}
	}
	if want.Next == "" {
		return nil
	}
	return advanceSequence(ctx, r.target, sequence, want, false)
}

// last returns nil for a column without numbers.
func (r idRanges) last(ctx context.Context, column idColumn, countsDown bool) (*big.Int, error) {
	query := fmt.Sprintf(pick.If(countsDown, "SELECT FLOOR(MIN(%s) + 0.0) FROM %s", "SELECT CEILING(MAX(%s) + 0.0) FROM %s"), // a bigint would become a float
		r.target.System.Quote(column.name), r.target.Quoted(column.table))
	if last, isKnown := r.known[query]; isKnown {
		return last, nil
	}
	text, err := sqlconn.FirstValue(r.target.QuerySchema(ctx, query))
	if err != nil {
		return nil, err
	}
	last, isNumber := new(big.Int).SetString(text, 10)
	if !isNumber && text != "" {
		return nil, fmt.Errorf("column %s of %s has the value %s", column.name, column.table, text)
	}
	r.known[query] = last
	return last, nil
}
