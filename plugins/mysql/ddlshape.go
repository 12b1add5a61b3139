package mysql

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// This file designs an exact table. It keeps those words of the source that hold for the target.

var _ sqlddl.Shaper = ddl{}

// shaper is the state of one call of Shape.
type shaper struct {
	ddl
	table  *sqlddl.Table
	source *plugins.Definition
	found  []plugins.Finding
}

// Shape implements sqlddl.Shaper.
func (d ddl) Shape(ctx context.Context, query sqlddl.Query, t *sqlddl.Table, source *plugins.Definition) ([]plugins.Finding, error) {
	s := &shaper{ddl: d, table: t, source: source}
	for i := range t.Columns {
		if err := s.shapeColumn(ctx, query, i); err != nil {
			return nil, err
		}
	}
	form := formIn(t.Options)
	for _, what := range form.Uncopied {
		s.leaveOut(what, "weft does not copy that")
	}
	s.shapeForeignKeys(form.NoAction)
	t.Options = tableForm{Options: s.shapeOptions(form.Options), Indexes: s.shapeIndexes(form.Indexes)}.text()
	if why := s.whyUnpartitioned(); why != "" {
		s.leaveOut("the partitions of its source", why)
		t.Partitioning = ""
	}
	return s.found, nil
}

func (s *shaper) leaveOut(what, why string) {
	s.found = append(s.found, sqlddl.Warning("", "the table does not get %s: %s", what, why))
}

func (s *shaper) isOtherProduct() bool { return s.source.Product != s.Product || s.family.IsRelative() }

// isAsInSource reports whether the table has a column with the name and the type that it has in the source.
func (s *shaper) isAsInSource(name string) bool {
	c := s.table.Column(name)
	return c != nil && c.Source.Name == name && c.IsGiven && !c.IsOverridden
}

// shapeColumn moves NOT NULL and the default from the attributes into their own fields.
func (s *shaper) shapeColumn(ctx context.Context, query sqlddl.Query, i int) error {
	c := &s.table.Columns[i]
	if s.IsMariaDB() && slices.Contains(s.table.IdentifyingKey(), c.Name) && s.source.Columns[i].Generated != nil && s.isOtherProduct() {
		s.source.Columns[i].Generated = nil
		s.leaveOut("the expression of column "+quote(c.Name), "MariaDB has no generated column in a primary key")
	}
	var kept []sqltext.Tokens
	for _, word := range parseAttributes(c.Attributes) {
		switch {
		case word.HasPrefix("INVISIBLE") && s.HidesColumns:
			kept = append(kept, word)
		case !c.IsGiven || c.IsOverridden:
		case word.HasPrefix("NOT", "NULL"):
			c.NotNull = true
			omission.RemoveKind(s.source, omission.NotNull)
		case word.HasPrefix("DEFAULT", "nextval"):
			if err := s.takeSequence(ctx, query, c, word); err != nil {
				return err
			}
		case word.HasPrefix("DEFAULT"):
			c.Default = strings.TrimSpace(word.From(1).Text() + " " + c.Default) // ON UPDATE may follow
		case word.HasPrefix("COLLATE"):
			if s.MarksCollations && word.From(1).Name() == c.Collation {
				kept = append(kept, word)
			}
		case word.HasPrefix("CHECK"), !s.isOtherProduct() && !word.HasPrefix("INVISIBLE") && (s.HasSRID || !word.HasPrefix("SRID")):
			kept = append(kept, word)
		default:
			s.leaveOut(word.Text()+" in column "+quote(c.Name), "the target lacks that")
		}
	}
	c.Attributes = joinClauses(kept, " ")
	return nil
}

// takeSequence gives a column the default that calls a sequence of MariaDB, if the target has that sequence.
func (s *shaper) takeSequence(ctx context.Context, query sqlddl.Query, c *sqlddl.Column, word sqltext.Tokens) error {
	name, _ := word.Group()
	sequence := sqlconn.Table{Schema: s.table.Name.Schema, Name: name.Name()}
	kind, err := sqlconn.FirstValue(query(ctx, "SELECT table_type FROM information_schema.tables WHERE "+thisTable, sequence.Schema, sequence.Name))
	if kind == "SEQUENCE" {
		c.Default = "nextval(" + sequence.Quoted(quotes) + ")"
		omission.Remove(s.source, omission.Default, c.Source.Name)
	}
	return err
}

func (s *shaper) shapeForeignKeys(noAction []string) {
	for i := range s.table.ForeignKeys {
		k := &s.table.ForeignKeys[i]
		if slices.Contains(noAction, k.Name+" DELETE") {
			k.OnDelete = "NO ACTION"
		}
		if slices.Contains(noAction, k.Name+" UPDATE") {
			k.OnUpdate = "NO ACTION"
		}
	}
}

// commonOptions has the options that all servers take, each with the value that resets it.
var commonOptions = map[string]string{"ROW_FORMAT": "DEFAULT", "STATS_PERSISTENT": "DEFAULT", "STATS_AUTO_RECALC": "DEFAULT", "STATS_SAMPLE_PAGES": "DEFAULT",
	"PACK_KEYS": "DEFAULT", "KEY_BLOCK_SIZE": "0", "MAX_ROWS": "0", "MIN_ROWS": "0", "AVG_ROW_LENGTH": "0", "CHECKSUM": "0", "DELAY_KEY_WRITE": "0"}

func optionName(option string) string { return strings.ToUpper(scanShown(option).Name()) }

// isCommonOption is false for ROW_FORMAT=FIXED and the like, which a table keeps from an earlier engine.
func isCommonOption(option string) bool {
	return commonOptions[optionName(option)] != "" && option != "ROW_FORMAT=FIXED" && option != "ROW_FORMAT=PAGE"
}

func (s *shaper) shapeOptions(options []string) []string {
	return slices.DeleteFunc(options, func(option string) bool {
		isLacked := s.family.IsRelative() || s.isOtherProduct() && !isCommonOption(option)
		if isLacked {
			s.leaveOut(option, "the target lacks that option")
		}
		return isLacked
	})
}

// shapeIndexes keeps the declarations of the indexes that the table has as its source does. An index with options then
// needs no rule.
func (s *shaper) shapeIndexes(declarations []string) (kept []string) {
	if s.family.IsRelative() {
		return nil
	}
	for _, text := range declarations {
		index := parseIndex(scanShown(text))
		if s.isOtherProduct() || s.HiddenIndex == "" {
			_, options := index.whole.Group()
			index.options = slices.DeleteFunc(index.options, func(option sqltext.Tokens) bool { return option.HasPrefix("USING", "HASH") }) // MariaDB's unique key of any length
			text = strings.TrimSpace(index.whole.UpTo(options).Text() + " " + s.indexOptions(index))
		}
		columns := sqlddl.ColumnsOf(plugins.Index{Columns: indexColumns(index)})
		isIt := func(other plugins.Index) bool {
			return other.Name == index.name && other.Unique == (index.kind == "unique")
		}
		isRule := func(other plugins.OtherIndex) bool { return other.Name == index.name }
		switch {
		case slices.ContainsFunc(s.source.OtherIndexes, isRule) && !slices.ContainsFunc(s.table.Indexes, isIt):
		case slices.ContainsFunc(columns, func(name string) bool { return !s.isAsInSource(name) }):
			continue
		case index.name == primaryKeyName && slices.Equal(columns, s.table.Key):
		case slices.ContainsFunc(s.table.Indexes, isIt):
			s.source.OtherIndexes = slices.DeleteFunc(slices.Clone(s.source.OtherIndexes), isRule)
		default:
			continue
		}
		kept = append(kept, text)
	}
	return kept
}

// whyUnpartitioned returns "" if the table can have the partitions of its source.
func (s *shaper) whyUnpartitioned() string {
	p := parsePartitioning(scanShown(s.table.Partitioning))
	switch {
	case p.method.IsEmpty():
		return ""
	case s.family.IsRelative():
		return "weft creates none in " + s.family.Name
	case p.is("SYSTEM_TIME"):
		return "they belong to system versioning"
	case !s.IsMariaDB() && p.is("LIST") && slices.ContainsFunc(p.parts, partition.takesAll):
		return "MySQL has no DEFAULT partition"
	case s.table.KeepsOldRows && p.hasBounds():
		return "it keeps rows that the source has deleted, and these may lack a partition"
	case len(s.table.Key) > 0 && !slices.Equal(s.table.Key, s.source.Key) && len(s.source.Key) > 0:
		return "it has another primary key"
	}
	for _, c := range s.table.Columns {
		if p.method.From(3).Mentions(c.Source.Name) && (!s.isAsInSource(c.Source.Name) || len(s.table.Key) > 0 && !slices.Contains(s.table.Key, c.Name)) {
			return "column " + quote(c.Source.Name) + " has another name or type, or is not in the primary key"
		}
	}
	return ""
}

// formOfDesign returns the zero value unless a design is exact.
func formOfDesign(t *sqlddl.Table) tableForm { return formIn(pick.If(t.IsExact, t.Options, "")) }

// declarationOf returns "" if the form lacks the index.
func (f tableForm) declarationOf(name string) string {
	for _, text := range f.Indexes {
		if parseIndex(scanShown(text)).name == name {
			return text
		}
	}
	return ""
}

// indexSQL declares an index, in the words of the source if the form has these.
func (f tableForm) indexSQL(index plugins.Index) string {
	return cmp.Or(f.declarationOf(index.Name), indexSQL(index))
}
