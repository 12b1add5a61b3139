package sqlddl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Settings say what a created table has, and how it follows its source. A writer's config embeds them.
type Settings struct {
	CreateWith   []string          `json:"createWith" values:"key,notNull,comments,indexes,defaults,identity,foreignKeys,all,schema,grants" doc:"What a created table takes from its source, beside columns and types. Default: key, notNull and comments. schema is all, with the other objects of the database, such as views. grants adds owners and privileges to schema."`
	SchemaChange string            `json:"schemaChange" values:"add,fail,ignore" doc:"What happens if the source's columns have changed. add appends columns and widens types; it is the default for tables that weft has created. ignore leaves the table as it is, and does not write new columns."`
	Types        map[string]string `json:"types" level:"advanced" doc:"The types of created columns, by the name or the type of the source's column: {\"price\": \"decimal(12,2)\", \"tinyint(1)\": \"boolean\"}."`
}

// The values of createWith.
const (
	WithKey         = "key"
	WithNotNull     = "notNull"
	WithComments    = "comments"
	WithIndexes     = "indexes"
	WithDefaults    = "defaults"
	WithIdentity    = "identity"
	WithForeignKeys = "foreignKeys"
	withAll         = "all"
	// WithSchema asks for all parts of the tables, and for the other objects of the database. all does not include it.
	WithSchema = "schema"
	// WithGrants asks for owners and privileges. Neither all nor schema includes it.
	WithGrants = "grants"
)

// The values of schemaChange.
const (
	ChangeAdd    = schemachange.Follow
	ChangeFail   = schemachange.Fail
	ChangeIgnore = schemachange.Ignore
)

// The values of the setting names.
const (
	NamesTarget = "target"
	NamesKeep   = "keep"
)

// With reports whether createWith asks for a part.
func (s *Settings) With(part string) bool {
	if s.CreateWith == nil {
		return part == WithKey || part == WithNotNull || part == WithComments
	}
	switch {
	case slices.Contains(s.CreateWith, part):
		return true
	case part == WithSchema || part == WithGrants:
		return false
	}
	return slices.Contains(s.CreateWith, withAll) || slices.Contains(s.CreateWith, WithSchema)
}

// WithRules reports whether createWith asks for all parts, and so for checks, other indexes, generated columns and custom types.
func (s *Settings) WithRules() bool {
	return !slices.ContainsFunc(tableParts, func(part string) bool { return !s.With(part) })
}

var tableParts = []string{WithKey, WithNotNull, WithComments, WithIndexes, WithDefaults, WithIdentity, WithForeignKeys}

// Parts returns all parts that createWith asks for, and these further ones.
func (s *Settings) Parts(more ...string) []string {
	all := append(slices.Clone(tableParts), WithSchema, WithGrants)
	return slices.DeleteFunc(all, func(part string) bool { return !s.With(part) && !slices.Contains(more, part) })
}

// Validate reports what is wrong with the settings.
func (s *Settings) Validate() (found []plugins.Finding) {
	for i, part := range s.CreateWith {
		found = append(found, sqlconn.OneOf(fmt.Sprintf("createWith[%d]", i), part,
			WithKey, WithNotNull, WithComments, WithIndexes, WithDefaults, WithIdentity, WithForeignKeys, withAll, WithSchema, WithGrants)...)
	}
	if !s.With(WithKey) && (s.With(WithIndexes) || s.With(WithIdentity) || s.With(WithForeignKeys)) {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "createWith", Hint: `add "key", or write ["all"]`,
			Text: "the list replaces the default, so a created table gets no primary key"})
	}
	if s.With(WithGrants) && !s.With(WithSchema) {
		found = append(found, plugins.Misconfigured("createWith", "grants copies owners and privileges only together with schema", `add "schema", as in --with schema,grants`))
	}
	if s.SchemaChange != "" {
		found = append(found, sqlconn.OneOf("schemaChange", s.SchemaChange, ChangeAdd, ChangeFail, ChangeIgnore)...)
	}
	for _, key := range slices.Sorted(maps.Keys(s.Types)) {
		if strings.TrimSpace(s.Types[key]) == "" {
			found = append(found, plugins.Misconfigured("types", fmt.Sprintf("%q has no type", key), ""))
		}
	}
	return found
}

// Overrides returns the type that the setting types gives each column; "" for none. A key is the name of a column, a
// whole declared type, or a type without its arguments, and the first of these wins. "column x" and "type x" say which
// is meant. A key that matches nothing is an error, unless the settings serve many tables.
func (s *Settings) Overrides(columns []plugins.Column, manyTables bool) (types []string, found []plugins.Finding) {
	types = make([]string, len(columns))
	best := make([]match, len(columns))
	for _, key := range slices.Sorted(maps.Keys(s.Types)) {
		var byName, byType bool
		for i, c := range columns {
			m := matchOf(key, c)
			byName, byType = byName || m >= nameInAnyCase, byType || m == bareType || m == wholeType
			if m > best[i] {
				best[i], types[i] = m, strings.TrimSpace(s.Types[key])
			}
		}
		switch {
		case byName && byType:
			found = append(found, plugins.Misconfigured("types", fmt.Sprintf("%q is the name of one column and the type of another", key),
				fmt.Sprintf("write %q or %q", "column "+key, "type "+key)))
		case !byName && !byType && !manyTables:
			found = append(found, plugins.Misconfigured("types", fmt.Sprintf("the source has no column of the name or the type %q", key),
				"weft plan shows the columns and their types"))
		}
	}
	return types, found
}

// match grades how a key of the setting types fits a column.
type match int

const (
	noMatch match = iota
	bareType
	wholeType
	nameInAnyCase
	exactName
)

func matchOf(key string, c plugins.Column) match {
	name, onlyName := strings.CutPrefix(key, "column ")
	typ, onlyType := strings.CutPrefix(key, "type ")
	declared := cmp.Or(c.SourceType, c.Kind.String())
	switch {
	case !onlyType && name == c.Name:
		return exactName
	case !onlyType && strings.EqualFold(name, c.Name):
		return nameInAnyCase
	case !onlyName && SameType(typ, declared):
		return wholeType
	}
	if bare, _ := SplitType(declared); !onlyName && SameType(typ, bare) {
		return bareType
	}
	return noMatch
}
