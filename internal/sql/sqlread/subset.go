package sqlread

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// subsetMark begins the condition of a table in a subset. That has thousands of keys, which a transform may hide, so it
// is neither shown in a plan nor stored in a target.
const subsetMark = "/* subset */ "

// InSubset returns the condition of a table in a subset. own is the job's condition for the table, and may be empty.
func InSubset(rows, own string) string { return subsetMark + both("("+rows+")", own) }

// storedCondition returns the job's condition as a target may store it.
func (j Job) storedCondition() string {
	if strings.HasPrefix(j.Where, subsetMark) {
		return sqltext.Digest(j.Where)
	}
	return sqltext.Mask(j.Where, j.Quotes)
}

// shown returns the job as a plan shows it.
func (j Job) shown() Job {
	if strings.HasPrefix(j.Where, subsetMark) {
		j.Config = new(*j.Config)
		j.Where = "/* the rows of the subset */"
	}
	return j
}

// DefineKeys returns a definition of the reader's table with its unique keys and all its foreign keys, also those that
// the server has not checked. The Database must be a TableDefiner.
func (r *Reader) DefineKeys(ctx context.Context) (*plugins.Definition, error) {
	d, err := r.db.(TableDefiner).DefineTable(ctx, 0, r.Job.Endpoints[0].Tables[0])
	if err != nil || d == nil {
		return new(plugins.Definition), r.db.WrapError("define "+r.Job.Subject(Split{}), err)
	}
	if d.Repeats != "" {
		d.dropUniqueness()
	}
	d.ForeignKeys = append(d.ForeignKeys, d.UncheckedKeys...)
	if lister, ok := r.db.(PartitionKeyLister); ok && !r.Job.Only {
		keys, err := lister.ForeignKeysOfPartitions(ctx, r.Job.Endpoints[0].Tables[0])
		if err != nil {
			return nil, r.db.WrapError("define "+r.Job.Subject(Split{}), err)
		}
		for _, key := range keys {
			isSame := func(known plugins.ForeignKey) bool {
				return cmp.Or(known.Schema, d.Schema) == key.Schema && known.Table == key.Table && slices.Equal(known.Columns, key.Columns)
			}
			if !slices.ContainsFunc(d.ForeignKeys, isSame) {
				d.ForeignKeys = append(d.ForeignKeys, key)
			}
		}
	}
	return &d.Definition, nil
}

// PartitionKeyLister is a Database in which the partitions or the children of a table can have foreign keys of their own.
type PartitionKeyLister interface {
	ForeignKeysOfPartitions(ctx context.Context, t sqlconn.Table) ([]plugins.ForeignKey, error)
}

// AsSearchable returns columns with the types in which a subset reads them. SQLite stores a time or a boolean in any spelling,
// so such values are read as they are stored.
func (r *Reader) AsSearchable(columns []plugins.Column) []plugins.Column {
	for i, c := range columns {
		if r.Job.TimesAreText && !r.canSearch(c) {
			columns[i] = plugins.Column{Name: c.Name, Kind: plugins.KindString, Nullable: c.Nullable, SourceType: c.SourceType, Untyped: true, Tagged: true}
		}
	}
	return columns
}

// storedLiteral writes a value of AsSearchable with the type that it has in SQLite.
func storedLiteral(text string) string {
	switch value := sqlconn.Untag(text).(type) {
	case string:
		return sqltext.QuoteText(value)
	case []byte:
		return text + "'"
	}
	return strings.Replace(text, "Inf", "9e999", 1)
}

// subsetLiteral writes the values for which the usual literal would miss its row.
func (s SQL) subsetLiteral(c plugins.Column, text string) string {
	switch number, err := strconv.ParseFloat(text, 32); {
	case c.Tagged:
		return storedLiteral(text)
	case c.Kind == plugins.KindFloat32 && err == nil && !math.IsInf(number, 0): // MySQL compares it as a double
		text = strconv.FormatFloat(number, 'g', -1, 64)
	case c.SourceType == "money":
		return "CAST(" + text + " AS money)"
	case c.Kind == plugins.KindBool && c.Bits != 0:
		return "b'" + text + "'"
	}
	return s.Literal(c.Kind, text)
}

// FirstRows returns the condition for the rows with the lowest keys among those that meet a condition.
func (j Job) FirstRows(key []string, condition string, rows int64) string {
	names := make([]string, len(key))
	for i, name := range key {
		names[i] = j.Quote(name)
	}
	return fmt.Sprintf("(%s) IN (SELECT %[1]s FROM (SELECT %[1]s FROM %s WHERE %s ORDER BY %[1]s LIMIT %[4]d) weft_first)",
		strings.Join(names, ", "), j.FromItem(Split{}), both("1 = 1", condition), rows)
}

// VisitRows passes the batches of the rows that meet a condition to visit. The condition replaces that of the job.
func (r *Reader) VisitRows(ctx context.Context, condition string, visit func(*plugins.Batch) error) error {
	r.Job.Where = condition
	if err := r.Open(ctx, plugins.Split{Label: r.Job.Subject(Split{}), Data: []byte("{}")}, ""); err != nil {
		return err
	}
	for b := plugins.NewBatch(r.Setup.Columns); ; b.Reset(r.Setup.Columns) {
		switch err := r.Read(ctx, b); {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case len(b.Refused) > 0:
			return sqlconn.Fatal("read the keys of "+r.Job.Subject(Split{}), plugins.ReasonSchema, "correct the value, or leave the table out",
				"weft cannot read a value of the column %s", b.Refused[0].Column)
		}
		if err := visit(b); err != nil {
			return err
		}
	}
}

// HasRowWith reports whether one of the rows that the job selects meets a condition. The reader must read nothing afterwards.
func (r *Reader) HasRowWith(ctx context.Context, condition string) (bool, error) {
	if r.Job.Where != "" {
		condition = sqltext.Parenthesize(r.Job.Where) + " AND " + sqltext.Parenthesize(condition)
	}
	r.Job.Config = new(*r.Job.Config)
	r.Job.Where = subsetMark + condition
	if err := r.Open(ctx, plugins.Split{Label: r.Job.Subject(Split{}), Data: []byte("{}")}, ""); err != nil {
		return false, err
	}
	err := r.Read(ctx, plugins.NewBatch(r.Setup.Columns))
	if err == io.EOF {
		return false, nil
	}
	return err == nil, err
}

// Among returns the condition for the rows in which some columns have one of the keys. rowkey.Key has made those from
// the columns readAs, which may belong to another table. There is at least one key, and none has a NULL.
func (r *Reader) Among(ctx context.Context, columns, readAs []plugins.Column, keys []string) (string, error) {
	searched := make([]KeyColumn, len(columns))
	for i, c := range columns {
		searched[i] = KeyColumn{Name: c.Name, Kind: readAs[i].Kind}
	}
	searched, err := r.markLossy(ctx, searched)
	if err != nil {
		return "", err
	}
	sql := r.Job.SQL
	sql.TypedLiteral = func(k KeyColumn, _, text string) string {
		c := readAs[slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == k.Name })]
		if r.canSearch(c) {
			return r.Job.equalLiteral(k, text)
		}
		return r.Job.subsetLiteral(c, text)
	}
	return sql.among(searched, keys), nil
}

// mostAlternatives is the largest number of groups of keys that are compared one by one.
const mostAlternatives = 32

// among is OneOf for many keys. It groups composite keys by the column with the fewest values, and nests the groups. So
// the server makes few comparisons for each row, and the condition stays within SQLite's limit of depth.
func (s SQL) among(columns []KeyColumn, keys []string) string {
	if len(columns) == 1 {
		return s.OneOf(columns, keys)
	}
	by, groups := 0, groupKeys(keys, 0)
	for i := 1; i < len(columns); i++ {
		if other := groupKeys(keys, i); len(other) < len(groups) {
			by, groups = i, other
		}
	}
	others := slices.Delete(slices.Clone(columns), by, by+1)
	var nest func(values []string) string
	nest = func(values []string) string {
		condition := s.OneOf(columns[by:by+1], values)
		if len(values) == 1 {
			return condition + " AND " + s.among(others, groups[values[0]])
		}
		var parts []string
		for part := range slices.Chunk(values, (len(values)+mostAlternatives-1)/mostAlternatives) {
			parts = append(parts, nest(part))
		}
		return condition + " AND (" + strings.Join(parts, " OR ") + ")"
	}
	return "(" + nest(slices.Sorted(maps.Keys(groups))) + ")"
}

// groupKeys maps each value of one column, as a key, to the rest of the keys that have it.
func groupKeys(keys []string, column int) map[string][]string {
	groups := map[string][]string{}
	for _, key := range keys {
		var values []string
		for _, value := range rowkey.Values(key) {
			values = append(values, *value)
		}
		group := string(rowkey.JoinKey(values[column]))
		groups[group] = append(groups[group], string(rowkey.JoinKey(slices.Delete(values, column, column+1)...)))
	}
	return groups
}
