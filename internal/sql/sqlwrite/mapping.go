package sqlwrite

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Mapping matches the reader's columns with those of a table.
type Mapping struct {
	// Table names the table in messages.
	Table string
	// Columns are all columns of the table, in its order.
	Columns []sqldb.TargetColumn
	// Listed are the names that the job lists, one for each of the reader's
	// columns; nil if it lists none.
	Listed []string
	// ByName matches by name where nothing is listed; otherwise the writable
	// columns are taken by position, as FlinkX and DataX do.
	ByName bool
	// Zone is the job's.
	Zone *time.Location
	// Rules say how values are converted; "" in native jobs.
	Rules plugins.Rules

	// sourceKey has the places of the source's key among the reader's columns. They have no NULL, whatever the reader says.
	sourceKey []int
	// isOfOneApplication says that one application has made both tables for the same values. Their types then foretell no dirty row.
	isOfOneApplication bool
}

// Map returns the target's columns for the reader's, as plugins.Mapper does.
func (m Mapping) Map(source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	chosen, found := m.choose(source)
	if slices.ContainsFunc(found, func(f plugins.Finding) bool { return f.Severity == plugins.Fail }) {
		return nil, found, nil
	}
	target := make([]plugins.Column, len(chosen))
	for i, at := range chosen {
		c := m.Columns[at].Column
		c.Rules = m.Rules
		c.Nullable = c.Nullable || m.Rules != "" && m.Columns[at].NullReplacement != ""
		target[i] = c
		if m.Columns[at].Generated {
			continue
		}
		if m.Rules != "" && m.Columns[at].NullReplacement == sqldb.NextNumber && isZero(source[i]) {
			found = append(found, schemaFinding(fmt.Sprintf("column[%d]", i),
				fmt.Sprintf("column %q gets the constant 0: the old tool lets the server number the rows, but weft stores 0 as 0", c.Name),
				"leave the column out in the reader and in the writer"))
		}
		from := asDeclared(source[i], c)
		isPoint := becomesPoint(from, m.Columns[at])
		if isPoint && !special.TakesDegrees(*m.Columns[at].SRID) {
			found = append(found, schemaFinding(fmt.Sprintf("column[%d]", i),
				fmt.Sprintf("column %q has SRID %d, but a geo_point has degrees of WGS 84", c.Name, *m.Columns[at].SRID), "write to a column with SRID 4326"))
		}
		if m.Columns[at].CoversSource || isPoint {
			from = c
			from.Nullable = source[i].Nullable
		}
		if (m.Columns[at].RefusesNullLikeSource || slices.Contains(m.sourceKey, i)) && !c.Nullable {
			from.Nullable = false
		}
		converter, err := plugins.NewConverter(from, c, m.Zone)
		if err != nil {
			return nil, nil, err
		}
		if lossy := converter.Lossy(); lossy != "" {
			severity := plugins.Warn
			isFlag := c.Kind == plugins.KindBool && source[i].SourceType == "tinyint(1)"
			isWiderThanValues := isFlag || m.isOfOneApplication || source[i].IsInferred || m.Columns[at].IsNarrowed // such a source foretells no dirty row
			if isWiderThanValues && m.Rules == "" {
				severity = plugins.Note
			}
			found = append(found, plugins.Finding{Severity: severity, Reason: plugins.ReasonSchema, OnlyInChecks: converter.ReportsLosses(),
				Key: fmt.Sprintf("column[%d]", i), Text: fmt.Sprintf("column %q: %s", c.Name, lossy)})
		}
		if m.Rules == "" && from.Kind == plugins.KindString && c.Kind == plugins.KindBytes && !from.Untyped && !from.MayHaveBytes {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: fmt.Sprintf("column[%d]", i),
				Text: fmt.Sprintf("column %q is binary, and gets the bytes of a text", c.Name),
				Hint: `text files have binary values as base64; to decode them, give the reader's column the type "bytes"`})
		}
		if refuses := m.Columns[at].Refuses; refuses != "" {
			found = append(found, plugins.Finding{Severity: plugins.Note, Key: fmt.Sprintf("column[%d]", i),
				Text: fmt.Sprintf("column %q: %s refuses %s", c.Name, c.SourceType, refuses)})
		}
	}
	return target, append(found, m.leftOut(chosen)...), nil
}

// unsignedBytes has the widths of the unsigned types that a reader delivers as wider signed ones.
var unsignedBytes = map[string]int{"tinyint unsigned": 1, "smallint unsigned": 2, "mediumint unsigned": 3, "int unsigned": 4}

// asDeclared returns such a column with its real range, so that an unsigned target warns only of values that can occur.
func asDeclared(source, target plugins.Column) plugins.Column {
	name, _ := sqlddl.SplitType(source.SourceType)
	if width := unsignedBytes[strings.TrimSuffix(name, " zerofill")]; width > 0 && source.Kind == plugins.KindInt64 && target.Kind == plugins.KindUint64 {
		source.Kind, source.Length = plugins.KindUint64, width
	}
	return source
}

// isZero reports whether a reader's column is the constant 0. A database names a literal after its text.
func isZero(c plugins.Column) bool {
	if c.Constant != nil {
		return *c.Constant == "0"
	}
	return c.Name == "0" && c.Kind == plugins.KindInt64
}

// choose finds the table's column for each of the source's.
func (m Mapping) choose(source []plugins.Column) ([]int, []plugins.Finding) {
	names := make([]string, len(source))
	switch {
	case m.Listed != nil && len(m.Listed) != len(source):
		return nil, []plugins.Finding{schemaFinding("column", fmt.Sprintf("the reader delivers %d columns, the writer's column lists %d", len(source), len(m.Listed)), "")}
	case m.Listed != nil:
		copy(names, m.Listed)
	case m.ByName:
		for i := range names {
			names[i] = m.withoutFamily(source[i].Name)
		}
		if m.areUnnamed(names) {
			return nil, []plugins.Finding{m.unnamedFinding(len(names))}
		}
		if m.mayLackHeader(source) {
			chosen, found := m.find(names)
			for i, f := range found {
				found[i] = f.WithAdvice(remedy.Hint("%s. If the first line of the file is a row, add %s", remedy.OfFinding(f), remedy.Reader("header", "false")))
			}
			return chosen, found
		}
	default:
		return m.byPosition(source)
	}
	return m.find(names)
}

// withoutFamily returns the qualifier of a name such as d:city of HBase, if the table has only that.
func (m Mapping) withoutFamily(name string) string {
	_, qualifier, hasFamily := strings.Cut(name, ":")
	if hasFamily && sqldb.ColumnIndex(m.Columns, name) < 0 && sqldb.ColumnIndex(m.Columns, qualifier) >= 0 {
		return qualifier
	}
	return name
}

// areUnnamed reports whether the names are those that the fields of a file without a header get, and the table has none of them.
func (m Mapping) areUnnamed(names []string) bool {
	for i, name := range names {
		if name != fmt.Sprintf("c%d", i) || sqldb.ColumnIndex(m.Columns, name) >= 0 {
			return false
		}
	}
	return len(names) > 0
}

func (m Mapping) unnamedFinding(fields int) plugins.Finding {
	names := insertedNames(m.Columns)
	list, _ := json.Marshal(names[:min(fields, len(names))]) // texts always marshal
	hint := remedy.Hint("name the column of each field, in the order of the fields, such as %s", remedy.Writer("column", string(list)))
	if fields > len(names) {
		hint = remedy.Hint("name all fields with %s. The field of a generated column is skipped, and %s leaves out others", remedy.Reader("column", "NAME,NAME"), remedy.Drop)
	}
	return schemaFinding("column", fmt.Sprintf("the file has %d fields without names, and table %s has %d columns", fields, m.Table, len(names)), "").WithAdvice(hint)
}

// mayLackHeader reports whether the names of a file's columns look like its first row: the table has as many, and none of them.
func (m Mapping) mayLackHeader(source []plugins.Column) bool {
	isInTable := func(c plugins.Column) bool { return !c.IsInferred || sqldb.ColumnIndex(m.Columns, c.Name) >= 0 }
	return len(source) == len(insertedNames(m.Columns)) && !slices.ContainsFunc(source, isInTable)
}

// insertedNames returns the columns that an INSERT without names fills.
func insertedNames(columns []sqldb.TargetColumn) (names []string) {
	for _, c := range columns {
		if !c.Generated && !c.Invisible {
			names = append(names, c.Name)
		}
	}
	return names
}

// byPosition takes the first list that fits the source: the columns of SELECT * (generated ones
// must match by name), those of INSERT without names, or all writable columns.
func (m Mapping) byPosition(source []plugins.Column) ([]int, []plugins.Finding) {
	var selected, inserted, writable []int
	for i, c := range m.Columns {
		if !c.Invisible {
			selected = append(selected, i)
		}
		if !c.Invisible && !c.Generated {
			inserted = append(inserted, i)
		}
		if !c.Generated {
			writable = append(writable, i)
		}
	}
	equal := func(indexes []int) bool {
		for i, at := range indexes {
			if c := m.Columns[at]; c.Generated && !strings.EqualFold(c.Name, source[i].Name) {
				return false
			}
		}
		return true
	}
	for _, indexes := range [][]int{selected, inserted, writable} {
		if len(indexes) == len(source) && equal(indexes) {
			return indexes, nil
		}
	}
	return nil, []plugins.Finding{schemaFinding("column", fmt.Sprintf("the reader delivers %d columns, the table has %d", len(source), len(inserted)),
		"list the table's columns in column, in the order of the reader's")}
}

func (m Mapping) find(names []string) ([]int, []plugins.Finding) {
	chosen := make([]int, len(names))
	var found []plugins.Finding
	for i, name := range names {
		key := fmt.Sprintf("column[%d]", i)
		at := sqldb.ColumnIndex(m.Columns, name)
		switch {
		case at < 0:
			f := schemaFinding(key, fmt.Sprintf("table %s has no column %s", m.Table, name), m.hint(name))
			f.Reason, f.Subject = plugins.ReasonNotFound, "column "+name
			if m.Listed == nil && (name == "_id" || name == "rowkey") { // the key of a document or of a row of HBase
				f = f.WithAdvice(remedy.Hint("%s leaves it out", remedy.Drop.To(name)))
			}
			found = append(found, f)
		case m.Columns[at].Generated && m.Listed != nil:
			found = append(found, schemaFinding(key, fmt.Sprintf("column %s is computed by the server and cannot be written", m.Columns[at].Name), "leave it out"))
		case slices.Contains(chosen[:i], at):
			found = append(found, schemaFinding(key, fmt.Sprintf("column %s would be written twice", m.Columns[at].Name), ""))
		}
		chosen[i] = at
	}
	return chosen, found
}

// hint says which column may have been meant, or which there are.
func (m Mapping) hint(name string) string {
	names := make([]string, len(m.Columns))
	for i, c := range m.Columns {
		names[i] = c.Name
	}
	if near := spelling.Nearest(name, names); near != "" {
		return "did you mean " + near + "?"
	}
	return "add that column to the target (the table has " + sqlconn.ShortList(names) + ")"
}

// leftOut refuses a job that omits a required column.
func (m Mapping) leftOut(chosen []int) []plugins.Finding {
	var missing []string
	for i, c := range m.Columns {
		if !c.Optional && !c.Generated && !slices.Contains(chosen, i) {
			missing = append(missing, c.Name)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return []plugins.Finding{schemaFinding("column", fmt.Sprintf("table %s takes no row without %s: NOT NULL and without a default", m.Table, strings.Join(missing, ", ")),
		"write these columns too, or give them a default")}
}

func schemaFinding(key, text, hint string) plugins.Finding {
	return plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonSchema, Key: key, Text: text, Hint: hint}
}
