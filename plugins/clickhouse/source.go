package clickhouse

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// SourceInfo implements plugins.SourceDescriber.
func (r *reader) SourceInfo() plugins.SourceInfo {
	return plugins.SourceInfo{Name: r.Table, Layouts: r.columnLayouts,
		Resources: r.resources, Table: func(plugins.Split) string { return r.Table },
		Explain: func(split plugins.Split) (string, error) {
			var p part
			err := json.Unmarshal(split.Data, &p)
			return r.statement(p), err
		}}
}

// part is the Data of a split.
type part struct {
	Condition string `json:"condition,omitempty"`
	// Final is the keyword. AllFinal is the setting, which also reaches the tables behind another one.
	Final    bool `json:"final,omitempty"`
	AllFinal bool `json:"all_final,omitempty"`
}

// from returns the table, or the query in parentheses.
func (r *reader) from() string {
	if r.config.Query != "" {
		return "(" + strings.TrimRight(r.config.Query, "; \t\r\n") + "\n)"
	}
	return identifier(r.Table)
}

func (r *reader) where(condition string) string {
	return fmt.Sprintf("WHERE (%s\n) AND (%s)", cmp.Or(r.config.Where, "1"), cmp.Or(condition, "1"))
}

func (r *reader) statement(p part) string {
	from := r.from()
	if p.Final {
		from += " FINAL"
	}
	columns := join(r.setup.Columns, r.selected)
	return fmt.Sprintf("SELECT %s, toUInt32(%d) FROM %s %s", columns, uint32(endOfRow), from, r.where(p.Condition))
}

// droppedType stands for a type that weft cannot read, in a column that the job leaves out. Its values are NULL.
const droppedType = "Nullable(Nothing)"

// isDropped reports whether no value of a column can change the result of the job.
func (r *reader) isDropped(column string) bool {
	steps, _ := r.setup.Transform.(transform.Steps)
	return steps.Ignores(column)
}

// selected returns the expression that reads a column. Unlike a setting, toJSONString is open to a read-only user.
func (r *reader) selected(c plugins.Column) string {
	switch {
	case c.SourceType == droppedType:
		return "NULL"
	case isPlainJSON(c.SourceType) && c.Nullable:
		return fmt.Sprintf("if(isNull(%s), NULL, toJSONString(assumeNotNull(%[1]s)))", identifier(c.Name))
	case isPlainJSON(c.SourceType):
		return "toJSONString(" + identifier(c.Name) + ")"
	}
	return identifier(c.Name)
}

// Describe implements plugins.Describer. Unlike SELECT *, all columns include the MATERIALIZED and ALIAS ones.
func (r *reader) Describe(ctx context.Context) (columns []plugins.Column, _ error) {
	all, err := r.describe(ctx, r.from())
	if err != nil {
		return nil, err
	}
	names := r.config.selectedNames(all)
	if len(names) == 0 {
		for _, c := range all {
			if c.source != "EPHEMERAL" && !isVersionColumn(c) {
				names = append(names, c.name)
			}
		}
	}
	for _, name := range names {
		at := indexOf(all, name)
		if at < 0 {
			return nil, fault.Fatal(plugins.ReasonSchema, "correct the setting column; an expression needs a query", "%s has no column %q", r.subject(), name)
		}
		if slices.Contains(r.config.BinaryColumns, name) {
			all[at].comment = binaryComment
		}
		t, err := r.typeOf(all[at])
		if err != nil && r.isDropped(name) {
			columns = append(columns, plugins.Column{Name: name, Kind: plugins.KindString, Nullable: true, SourceType: droppedType})
			continue
		}
		if err != nil {
			return nil, err
		}
		columns = append(columns, t.sourceColumn())
	}
	return columns, nil
}

// Define implements plugins.Definer. A sorting key is unique only in the final rows of a ReplacingMergeTree.
func (r *reader) Define(ctx context.Context) (*plugins.Definition, error) {
	t, err := r.findTable(ctx, r.Table)
	if t == nil || err != nil {
		return nil, err
	}
	d, key := &plugins.Definition{System: "clickhouse", Name: r.Table}, keyColumns(t.sortingKey)
	missing := slices.Clone(key)
	for _, c := range r.setup.Columns {
		d.Columns = append(d.Columns, plugins.ColumnDefinition{Type: c.SourceType, NotNull: !c.Nullable})
		missing = slices.DeleteFunc(missing, func(name string) bool { return name == c.Name && !c.Nullable })
	}
	if t.replacesRows() && r.config.Final && len(missing) == 0 {
		d.Key = key
	} else if key != nil {
		omission.Add(d, t.omittedOrder())
	}
	if t.partitionKey != "" {
		omission.Add(d, t.omittedPartitions())
	}
	return d, nil
}

// wholePart returns the table, and the part that has all its rows. The table of a query is empty.
func (r *reader) wholePart(ctx context.Context) (t *table, p part, err error) {
	t = new(table)
	if r.config.Query == "" {
		if t, err = r.existingTable(ctx, r.Table, plugins.ReasonNotFound); err != nil {
			return nil, p, err
		}
	}
	p.Final = r.config.Final && t.mergesRows()
	p.AllFinal = r.config.Final && slices.Contains([]string{"Distributed", "Merge", "MaterializedView"}, t.engine)
	if p.AllFinal && r.known["final"] == "" {
		return nil, p, fault.Fatal(plugins.ReasonConfig, `write a query with FINAL, or set "final": false`, "the tables behind %s may have rows that are not merged yet", r.subject())
	}
	return t, p, nil
}

// Splits implements plugins.Splitter.
func (r *reader) Splits(ctx context.Context, want int) (list []plugins.Split, err error) {
	t, p, err := r.wholePart(ctx)
	if err == nil {
		_, _, err = r.Until(ctx)
	}
	if err != nil {
		return nil, err
	}
	conditions, err := r.ranges(ctx, t, want)
	if conditions == nil && err == nil && !p.Final && strings.HasSuffix(t.engine, "MergeTree") { // FINAL merges across partitions
		conditions, err = r.partitionGroups(ctx, want)
	}
	if conditions == nil {
		conditions = []string{""}
	}
	for _, condition := range conditions {
		p.Condition = r.increment.limit(condition)
		data, _ := json.Marshal(p) // it has only texts and flags
		list = append(list, plugins.Split{ID: len(list), Label: cmp.Or(p.Condition, r.subject()), Rows: -1, Data: data})
	}
	return list, err
}

// ranges cuts by splitPk, or else by the first column of the sorting key if that is an integer.
func (r *reader) ranges(ctx context.Context, t *table, want int) ([]string, error) {
	name := cmp.Or(r.config.SplitPk, append(keyColumns(t.sortingKey), "")[0])
	columns, err := r.describe(ctx, r.from())
	if err != nil {
		return nil, err
	}
	at := indexOf(columns, name)
	if at < 0 || !integerName().MatchString(strings.TrimSuffix(strings.TrimPrefix(columns[at].typeName, "Nullable("), ")")) {
		if r.config.SplitPk != "" && !r.isOld() { // DataX also splits by texts
			return nil, fault.Fatal(plugins.ReasonConfig, "name another column, or remove splitPk", "%s has no column of integers called %q", r.subject(), name)
		}
		return nil, nil
	}
	ends, err := r.askList(ctx, "SELECT min(%[1]s), max(%[1]s) FROM %s %s", identifier(name), r.from(), r.where(r.increment.limit("")))
	if len(ends) != 2 {
		return nil, err
	}
	lowest, highest := integer(ends[0]), integer(ends[1])
	var bounds []string
	step := uint64(highest-lowest)/uint64(max(want, 1)) + 1
	for i := uint64(1); i < uint64(want) && i*step <= uint64(highest-lowest); i++ {
		bounds = append(bounds, strconv.FormatInt(lowest+int64(i*step), 10))
	}
	conditions := between(identifier(name), bounds)
	if conditions != nil && strings.HasPrefix(columns[at].typeName, "Nullable") {
		conditions = append(conditions, identifier(name)+" IS NULL")
	}
	return conditions, nil
}

func (r *reader) partitionGroups(ctx context.Context, want int) ([]string, error) {
	ids, err := r.partitions(ctx, r.Table)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, nil
	}
	var bounds []string
	step := len(ids)/max(want, 1) + 1
	for i := step; i < len(ids); i += step {
		bounds = append(bounds, literal(ids[i]))
	}
	return between("_partition_id", bounds), err
}

// between returns conditions that together match every value, also one that arrives later.
func between(column string, bounds []string) (conditions []string) {
	lower := ""
	for _, bound := range bounds {
		conditions = append(conditions, lower+column+" < "+bound)
		lower = column + " >= " + bound + " AND "
	}
	if bounds == nil {
		return nil
	}
	return append(conditions, strings.TrimSuffix(lower, " AND "))
}
