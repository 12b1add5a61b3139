package sqlddl

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Settings say what a created table has, and how it follows its source. A writer's config embeds them.
type Settings struct {
	CreateWith   []string          `json:"createWith" values:"key,notNull,comments,indexes,defaults,identity,foreignKeys,all,schema,grants" doc:"What a created table takes from its source, beside columns and types. Default: key, notNull and comments. schema is all, with the other objects of the database, such as views. grants adds owners and privileges to schema."`
	SchemaChange string            `json:"schemaChange" values:"add,fail,ignore" doc:"What happens if the source's columns have changed. add appends columns and widens types; it is the default for tables that weft has created. ignore leaves the table as it is, and does not write new columns."`
	Types        map[string]string `json:"types" level:"advanced" doc:"The types of created columns, by the name or the type of the source's column: {\"price\": \"decimal(12,2)\", \"tinyint(1)\": \"boolean\"}. auto gives a column the type that weft chooses."`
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
		found = append(found, plugins.Misconfigured("createWith", "grants copies owners and privileges only together with schema", "").
			WithAdvice(remedy.Hint(`add "schema", as in %s`, remedy.With.To("schema,grants"))))
	}
	if s.SchemaChange != "" {
		found = append(found, sqlconn.OneOf("schemaChange", s.SchemaChange, ChangeAdd, ChangeFail, ChangeIgnore)...)
	}
	return append(found, schemachange.ValidateTypes(s.Types, "", checkTypeText)...)
}
