package tables

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// catalogue has the tables of the source, and knows which rule has taken each.
type catalogue struct {
	// front decides how a message names a rule.
	front    remedy.FrontEnd
	list     func(schema string) ([]plugins.Table, error)
	log      *slog.Logger
	schemas  map[string]*schema
	owners   map[identity]owner
	selected int // tables that rules have taken and not skipped

	listSchemas func(rule int) ([]string, error)
	allSchemas  *schema // has their names in the place of tables
}

// identity is the same for a table under the schema's name, and under that of the connection.
type identity struct{ schema, name, data string }

// owner is the rule that has taken a table.
type owner struct {
	rule  int
	skips bool
	// namesTables says that the rule has no regular expression.
	namesTables bool
}

// schema has the tables of one schema, sorted by name.
type schema struct {
	tables []plugins.Table
	folded map[string][]plugins.Table // by the name in lower case
}

func (c *catalogue) schema(name string) (*schema, error) {
	if c.schemas == nil {
		c.schemas, c.owners = map[string]*schema{}, map[identity]owner{}
	}
	if s := c.schemas[name]; s != nil {
		return s, nil
	}
	tables, err := c.list(name)
	if err != nil {
		return nil, fault.OfSide(fault.Source, false, err)
	}
	slices.SortStableFunc(tables, func(a, b plugins.Table) int { return cmp.Compare(a.Name, b.Name) })
	s := &schema{tables: tables, folded: make(map[string][]plugins.Table, len(tables))}
	for _, t := range tables {
		s.folded[strings.ToLower(t.Name)] = append(s.folded[strings.ToLower(t.Name)], t)
	}
	c.schemas[name] = s
	return s, nil
}

// schemasOf returns the schemas of a rule. isOpen says that a pattern has selected some.
func (c *catalogue) schemasOf(index int, rule job.Rule) (names []string, isOpen bool, err error) {
	for _, entry := range rule.Schemas {
		if entry != job.MatchAll && !naming.IsRegexp(entry) {
			names = append(names, entry)
			continue
		}
		if isOpen = true; c.allSchemas == nil {
			all, err := c.listSchemas(index)
			if err != nil {
				return nil, false, err
			}
			c.allSchemas = new(schema)
			for _, name := range all {
				c.allSchemas.tables = append(c.allSchemas.tables, plugins.Table{Name: name})
			}
		}
		found, missing, err := c.allSchemas.matching(entry)
		if err != nil || missing != "" && !rule.Skip && !rule.Optional {
			return nil, false, refusal("only a database with schemas has them listed; a pattern matches whole names", "%s: no schema matches %q", c.place(index, rule.Skip), entry)
		}
		for _, s := range found {
			names = append(names, s.Name)
		}
	}
	if len(rule.Schemas) == 0 {
		return []string{""}, false, nil
	}
	return slices.Compact(slices.Sorted(slices.Values(names))), isOpen, nil
}

// takeAll returns the tables of each rule, also of those that skip theirs.
func (c *catalogue) takeAll(rules []job.Rule) (taken [][]plugins.Table, err error) {
	taken = make([][]plugins.Table, len(rules))
	for i, rule := range rules {
		if rule.Name != "" {
			continue
		}
		if taken[i], err = c.take(i, rule); err != nil {
			return nil, err
		}
		if c.selected > Max {
			return nil, refusal("divide them among several jobs", "the rules select more than %d tables", Max)
		}
	}
	return taken, nil
}

// place names a rule as the user has written it: by its place in the job file, or by the flag that has made it.
func (c *catalogue) place(index int, skips bool) string {
	switch {
	case c.front.HasFile():
		return fmt.Sprintf("tables[%d]", index)
	case skips:
		return c.front.Words(remedy.Exclude)
	}
	return c.front.Words(remedy.Table)
}

// flagOf returns a flag of weft copy that names the tables of a rule.
func flagOf(rule job.Rule) remedy.Remedy {
	steps := transform.Steps(rule.Transforms)
	isMasked := func(c transform.Computed) bool {
		return steps.HasRepeatingMask(c.Name) || steps.UniqueMaskKey(c.Name) != ""
	}
	for _, step := range steps {
		switch {
		case len(step.Drop) > 0:
			return remedy.Drop
		case slices.ContainsFunc(step.Columns, isMasked):
			return remedy.Mask
		case len(step.Columns) > 0:
			return remedy.Column
		case step.Where != "":
			return remedy.TableWhere
		case len(step.Keep) > 0:
			return remedy.Columns
		case len(step.Rename) > 0:
			return remedy.RenameColumn
		}
	}
	switch {
	case rule.Skip:
		return remedy.Exclude
	case rule.Reader["/where"] != nil:
		return remedy.TableWhere
	case rule.Reader["/increColumn"] != nil:
		return remedy.Incremental
	}
	return remedy.Table
}

// take returns the tables that a rule matches and that no earlier rule has taken. An entry must match in each schema
// that the rule names, but only in one of those that a pattern selects.
func (c *catalogue) take(index int, rule job.Rule) (taken []plugins.Table, err error) {
	schemas, isOpen, err := c.schemasOf(index, rule)
	if err != nil {
		return nil, err
	}
	mayMiss, isFound := rule.Skip || rule.Optional, map[string]bool{}
	namesTables := !slices.ContainsFunc(rule.Match, func(entry string) bool { return entry == job.MatchAll || naming.IsRegexp(entry) })
	for i, name := range schemas {
		s, err := c.schema(name)
		if err != nil {
			return nil, err
		}
		where := c.place(index, rule.Skip)
		if !c.front.HasFile() {
			where = c.front.Words(flagOf(rule))
		}
		if name != "" && !isOpen {
			where += " in schema " + name
		}
		for _, entry := range rule.Match {
			found, missing, err := s.find(entry)
			isFound[entry] = isFound[entry] || missing == ""
			switch {
			case err != nil:
				return nil, refusal("", "%s: %w", where, err)
			case isOpen && (isFound[entry] || i < len(schemas)-1):
			case missing != "" && !mayMiss && len(s.tables) == 0:
				return nil, ofMissingTable(emptySourceError(name, missing, s.hint(missing, rule, c.front)), missing)
			case missing != "" && !mayMiss:
				return nil, ofMissingTable(refusal(s.hint(missing, rule, c.front), "%s: no table matches %q", where, missing), missing)
			case missing == entry && !rule.Optional && !naming.IsRegexp(entry): // a misspelled name lets its table through
				c.log.Warn(fmt.Sprintf("%s skips %q, but there is no such table", where, entry), "subject", "tables", "hint", s.hint(entry, rule, c.front))
			}
			free, earlier := c.own(found, owner{index, rule.Skip, namesTables})
			if earlier != nil && entry != job.MatchAll && !(earlier.skips && mayMiss) && !c.waitsForTables(rule, entry, *earlier) {
				hint := "the first rule that matches a table takes it: put the more special rule first"
				if !c.front.HasFile() {
					hint = "remove one of them"
				}
				return nil, refusal(hint, "%s: %q has no effect, because %s takes its tables", where, entry, c.place(earlier.rule, earlier.skips))
			}
			taken = append(taken, free...)
		}
	}
	if !rule.Skip {
		c.selected += len(taken)
	}
	return taken, nil
}

// waitsForTables reports whether a pattern loses nothing when an earlier rule takes all its tables. It is there for later ones.
// A command gives its shared flags to each rule.
func (c *catalogue) waitsForTables(rule job.Rule, entry string, earlier owner) bool {
	onlySelects := rule.As == "" && len(rule.Reader)+len(rule.Writer) == 0 && (len(rule.Transforms) == 0 || !c.front.HasFile())
	return naming.IsRegexp(entry) && !rule.Skip && !earlier.skips && earlier.namesTables && onlySelects
}

// ofMissingTable adds to an error, as data, the name or the pattern for which the source has no table.
func ofMissingTable(err error, entry string) error {
	return fault.OfSide(fault.Source, false, fault.OfMissingTable(err, entry))
}

// emptySourceError refuses a folder, a database or a schema without any table.
func emptySourceError(schema, entry string, hint plugins.Advice) error {
	place := "the source"
	if schema != "" {
		place = "schema " + schema
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonNotFound, Op: "select tables",
		Err: fmt.Errorf("%s is empty, so no table matches %q", place, entry)}).WithAdvice(hint)
}

// own gives the tables that are free to a rule. earlier is set if other rules have all of them.
func (c *catalogue) own(tables []plugins.Table, rule owner) (free []plugins.Table, earlier *owner) {
	hasOne := false
	for _, t := range tables {
		id := identity{t.Schema, t.Name, t.Data}
		other, isTaken := c.owners[id]
		switch {
		case !isTaken:
			c.owners[id], free, hasOne = rule, append(free, t), true
		case other == rule:
			hasOne = true
		case earlier == nil || earlier.skips:
			earlier = &other
		}
	}
	if hasOne {
		return free, nil
	}
	return nil, earlier
}

// find returns the tables that one entry of a rule matches. missing is a name or pattern that matches none.
func (s *schema) find(entry string) (found []plugins.Table, missing string, err error) {
	if found = s.named(entry); len(found) > 0 && entry != job.MatchAll {
		return found, "", nil
	}
	if entry == job.MatchAll || naming.IsRegexp(entry) {
		return s.matching(entry)
	}
	names, err := naming.ExpandRanges(entry)
	for _, name := range names {
		tables := s.named(name)
		if len(tables) == 0 {
			missing = cmp.Or(missing, name)
		}
		found = append(found, tables...)
	}
	return found, missing, err
}

// named returns the tables with a name. If there is none, the case does not matter as long as only one fits.
func (s *schema) named(name string) []plugins.Table {
	similar := s.folded[strings.ToLower(name)]
	if len(similar) == 1 {
		return similar
	}
	return slices.DeleteFunc(slices.Clone(similar), func(t plugins.Table) bool { return t.Name != name })
}

// matching is find for a regular expression, and for all tables.
func (s *schema) matching(entry string) (found []plugins.Table, missing string, err error) {
	expression := entry
	if entry == job.MatchAll {
		expression = ".*"
	}
	pattern, err := naming.CompileRegexp(expression)
	if err != nil {
		return nil, "", err
	}
	for _, t := range s.tables {
		if !t.IsView && pattern.MatchString(t.Name) {
			found = append(found, t)
		}
	}
	if len(found) == 0 {
		missing = entry
	}
	return found, missing, nil
}

// hint says what to do about a name or pattern that matches nothing.
func (s *schema) hint(entry string, rule job.Rule, front remedy.FrontEnd) plugins.Advice {
	optional := ""
	if front.HasFile() {
		optional = `; "optional": true allows a rule that matches nothing`
	}
	names := make([]string, len(s.tables))
	for i, t := range s.tables {
		names[i] = t.Name
	}
	switch similar := spelling.DidYouMean(entry, names); {
	case len(names) == 0:
		return remedy.Hint("for files, check the folder. In a database, the account sees no table there: check the schema and the privileges%s", optional)
	case naming.IsRegexp(entry) || entry == job.MatchAll:
		return remedy.Hint("a pattern matches whole names in their own case, and no views%s", optional)
	case strings.ContainsAny(entry, "*%"):
		return remedy.Hint("a pattern is a regular expression: write %q", strings.NewReplacer("*", ".*", "%", ".*").Replace(entry))
	case similar != "":
		return remedy.AsAdvice(similar)
	case strings.Contains(entry, "."):
		return remedy.JobHint("give the schema in %s, and only the name of the table in %s", remedy.Schema, remedy.Table)
	}
	if front.HasFile() {
		return remedy.Hint("if the source has dropped it, take its name out of the job%s", optional)
	}
	return remedy.Hint("correct the name. If the source has dropped the table, remove its entry from %s", flagOf(rule))
}
