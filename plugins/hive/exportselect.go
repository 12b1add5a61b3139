package hive

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// relation is the job's table or query as HiveServer2 shows it.
type relation struct {
	// with is the WITH clause of a query, from the FROM clause.
	with, from string
	columns    []metastore.Column
	// keys are the partition columns.
	keys []string
}

// queryAlias names the job's query in statements.
const queryAlias = "weft_query"

// relationOf asks the server for the columns. It runs no job there.
func (r *reader) relationOf(ctx context.Context, s *hiveserver.Session) (*relation, error) {
	if r.config.Query != "" {
		return r.describeQuery(ctx, s)
	}
	return describeTable(ctx, s, r.quotedName())
}

// describeTable returns the relation of a table or a view. The name has its quotes.
func describeTable(ctx context.Context, s *hiveserver.Session, name string) (*relation, error) {
	described, err := s.Query(ctx, "DESCRIBE "+name)
	if err != nil {
		return nil, err
	}
	rel, section := &relation{from: "FROM " + name}, ""
	for _, row := range described.Rows {
		if len(row) < 2 || row[0] == nil {
			continue
		}
		switch first := strings.TrimSpace(*row[0]); {
		case row[1] == nil || strings.TrimSpace(*row[1]) == "":
			if strings.HasPrefix(first, "# ") {
				section = first
			}
		case first == "" || first == "# col_name":
		case section == "":
			rel.columns = append(rel.columns, metastore.Column{Name: first, Type: strings.TrimSpace(*row[1])})
		case section == "# Partition Information":
			rel.keys = append(rel.keys, first)
		}
	}
	return rel, nil
}

func (r *reader) describeQuery(ctx context.Context, s *hiveserver.Session) (*relation, error) {
	rel := &relation{with: r.config.query.with, from: "FROM (\n" + r.config.query.body + "\n) " + queryAlias}
	// The optimizer of Hive 4.2 fails on an empty result with a TIMESTAMP WITH LOCAL TIME ZONE. This lets Hive do without
	// it then. The export has a session of its own.
	if err := setIfKnown(ctx, s, "hive.cbo.fallback.strategy=ALWAYS"); err != nil {
		return nil, err
	}
	none := "SELECT * " + rel.from + " LIMIT 0"
	result, err := s.Query(ctx, rel.with+none)
	if err != nil {
		return nil, err
	}
	hasNested := false
	for _, c := range result.Columns {
		rel.columns = append(rel.columns, metastore.Column{Name: strings.TrimPrefix(c.Name, queryAlias+"."), Type: c.Type})
		hasNested = hasNested || slices.Contains([]string{"array", "map", "struct"}, c.Type)
	}
	if !hasNested {
		return rel, nil
	}
	// The protocol does not tell what a nested type consists of. The plan of the export does.
	dir, err := r.exportDir(ctx, s)
	if err != nil {
		return nil, err
	}
	explained, err := s.Query(ctx, "EXPLAIN EXTENDED "+(&export{With: rel.with, Select: none}).statement(dir+"/"+exportPrefix+"explained"))
	if err != nil {
		return nil, err
	}
	types := exportedTypes(explained)
	if len(types) != len(rel.columns) {
		return nil, r.fatal(plugins.ReasonSchema, "make a view of the query, and read that", "EXPLAIN does not show the types of its nested columns")
	}
	for i, c := range rel.columns {
		if strings.HasPrefix(types[i], c.Type+"<") {
			rel.columns[i].Type = types[i]
		}
	}
	return rel, nil
}

// exportedTypes finds the types of the operator that writes ORC in the answer to EXPLAIN EXTENDED.
func exportedTypes(explained *hiveserver.Result) (types []string) {
	isOutput, isORC := false, false
	for _, row := range explained.Rows {
		if len(row) == 0 || row[0] == nil {
			continue
		}
		line := strings.TrimSpace(*row[0])
		list, isList := strings.CutPrefix(line, "columns.types ")
		switch {
		case line == "File Output Operator":
			isOutput = true
		case strings.HasPrefix(line, "output format: "):
			isOutput, isORC = false, isOutput && strings.HasSuffix(line, ".OrcOutputFormat")
		case isList && isORC:
			for part := range strings.SplitSeq(list, ":") {
				if last := len(types) - 1; last >= 0 && strings.Count(types[last], "<") > strings.Count(types[last], ">") {
					types[last] += ":" + part
				} else {
					types = append(types, part)
				}
			}
			return types
		}
	}
	return nil
}

// shown returns the columns with the types that the reader delivers. That of a bare NULL is string.
func (rel *relation) shown() []metastore.Column {
	columns := slices.Clone(rel.columns)
	for i, c := range columns {
		if c.Type == "void" {
			columns[i].Type = "string"
		}
	}
	return columns
}

// value returns the expression of a column. Hive shows the name of the default partition in a key that is a text,
// where weft reads NULL.
func (rel *relation) value(at int) string {
	c := rel.columns[at]
	name := quoteName(c.Name)
	if c.Type == "void" {
		return "CAST(" + name + " AS STRING)"
	}
	if key, err := columnOf(c); err == nil && key.Kind == plugins.KindString && slices.Contains(rel.keys, c.Name) {
		return fmt.Sprintf("IF(%s = %s, NULL, %[1]s)", name, quoteText(metastore.DefaultPartition))
	}
	return name
}

// tested is value for a filter. Hive 4 prunes the default partition from "key IS NULL OR key = 'a'". It does not prune
// by a term with rand().
func (rel *relation) tested(at int, isNullTest bool) string {
	if isNullTest && slices.Contains(rel.keys, rel.columns[at].Name) {
		return "IF(rand() < 2, " + rel.value(at) + ", NULL)"
	}
	return rel.value(at)
}

// selection returns the export of the job's columns and rows, without its folder.
func (r *reader) selection(rel *relation) (*export, error) {
	all := rel.shown()
	columns, err := r.columnsOf(all)
	if err != nil {
		return nil, err
	}
	if r.columns != nil && !slices.EqualFunc(r.columns, columns, func(a, b plugins.Column) bool { return a.Name == b.Name }) {
		return nil, r.fatal(plugins.ReasonChanged, `start the job again, with "via": "hiveserver"`, "HiveServer2 shows other columns than those that were planned")
	}
	e := &export{With: rel.with}
	var values []string
	for _, c := range columns {
		at := indexOf(all, c.Name)
		own, err := columnOf(all[at])
		if err == nil && own.Nested != "" && strings.Contains(all[at].Type, localZoneType) {
			err = fmt.Errorf("column %q has a nested %s, which Hive cannot export", c.Name, localZoneType)
		}
		if err != nil {
			return nil, r.fatal(plugins.ReasonSchema, "leave it out of the column list, or select its parts with query", "%w", err)
		}
		e.Columns, values = append(e.Columns, all[at]), append(values, exportedValue(own, rel.value(at)))
	}
	condition, err := filterInHiveQL(r.config.PartitionFilter, rel.tested, func(name string) (int, plugins.Column, error) {
		if indexOf(all, name) < 0 {
			return 0, plugins.Column{}, fmt.Errorf("there is no column %q", name)
		}
		return keyIn(all)(name)
	})
	if err != nil {
		return nil, r.fatal(plugins.ReasonConfig, filterHint, "partitionFilter: %w", err)
	}
	if e.Select = "SELECT " + strings.Join(values, ", ") + " " + rel.from; condition != "" {
		e.Select += " WHERE " + condition
	}
	return e, nil
}
