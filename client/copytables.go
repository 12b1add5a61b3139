package client

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/namepattern"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// patterns splits lists of tables at their commas. It turns the * of a shell into a regular expression.
func patterns(lists []string) (entries []string) {
	for _, list := range lists {
		parts := []string{list}
		if !strings.Contains(list, "{") { // t_\d{1,2}
			parts = strings.Split(list, ",")
		}
		for _, entry := range parts {
			if entry = strings.TrimSpace(entry); entry != job.MatchAll && !namepattern.IsRegexp(entry) {
				entry = strings.ReplaceAll(entry, "*", ".*")
			}
			entries = append(entries, entry)
		}
	}
	return entries
}

// isPattern reports whether a list of tables may select several.
func isPattern(list string) bool {
	return strings.ContainsAny(list, ",*[") || namepattern.IsRegexp(list)
}

// selects reports whether a pattern or a range matches the name of a table.
func selects(entry, table string) bool {
	if namepattern.IsRegexp(entry) {
		pattern, err := namepattern.Compile(entry)
		return err == nil && pattern.MatchString(table)
	}
	names, err := namepattern.Expand(entry)
	return err == nil && slices.Contains(names, table)
}

// setRules selects the tables: first the excluded ones, then those with a transform of their own, then the others.
func (b *copyBuilder) setRules() error {
	if !b.hasTables {
		return nil
	}
	schemas := patterns(b.Schemas)
	if slices.Contains(schemas, "") {
		return usageError("--schema", "", "the name of a schema is empty")
	}
	rule := func(entries []string, more ...member) {
		r := object{{"match", entries}}
		if len(entries) == 1 {
			r[0].value = entries[0]
		}
		switch anyOf := "(" + strings.Join(schemas, "|") + ")"; {
		case b.source.Schema != "":
			r = append(r, member{"schema", b.source.Schema})
		case len(schemas) == 1:
			r = append(r, member{"schema", schemas[0]})
		case len(schemas) > 1 && entries[0] != job.MatchAll && namepattern.IsRegexp(anyOf) && !slices.Contains(schemas, job.MatchAll): // a table need not be in each
			r = append(r, member{"schema", anyOf})
		case len(schemas) > 1:
			r = append(r, member{"schema", schemas})
		}
		b.rules = append(b.rules, append(r, more...))
	}
	selected, excluded := patterns(b.Tables), patterns(b.Exclude)
	if slices.Contains(selected, "") || slices.Contains(excluded, "") { // an unset variable of a script
		return usageError("--table and --exclude", "", "the name of a table is empty")
	}
	if len(excluded) > 0 {
		rule(excluded, member{"skip", true})
	}
	if len(selected) == 0 {
		selected = []string{job.MatchAll}
	}
	isAll := slices.Contains(selected, job.MatchAll)
	b.shareTransformOfAll()
	named := slices.DeleteFunc(slices.Sorted(maps.Keys(b.transforms)), func(table string) bool { return table == "" })
	if len(named) == 0 {
		b.shareSelection("")
	}
	for _, table := range named {
		b.shareSelection(table)
		match := patterns([]string{table})
		switch {
		case b.Merge && b.conditions[table] != "":
			return usageError("--merge", "use --where", "merged tables have one condition, but %s has its own", table)
		case b.Merge:
			return usageError("--merge", "leave the table's name out", "merged tables have the same columns, but those of %s are changed", table)
		case isPattern(table) && len(named) > 1: // a table gets only the first rule that matches it
			return usageError(pick.If(b.conditions[table] != "", "--table-where", "TABLE.COLUMN"), "write the names of these tables out; --where gives all tables a condition",
				"the pattern %s does not go with flags for other tables, because a table could match both", table)
		case !isAll && !slices.ContainsFunc(selected, func(entry string) bool { return entry == match[0] || !isPattern(table) && selects(entry, table) }):
			return usageError("--table", "add --table "+job.ShellWord(table), "%s has its own columns or condition, but it is not selected", table)
		}
		taken, err := regexp.Compile("^(?:" + match[0] + ")$")
		selected = slices.DeleteFunc(selected, func(entry string) bool {
			return entry == match[0] || err == nil && !isPattern(entry) && taken.MatchString(entry)
		})
		var own []member
		if reader, err := b.readerOf(table); err != nil {
			return err
		} else if reader != nil {
			own = append(own, member{"reader", reader})
		}
		if transform := b.transforms[table].object(); transform != nil {
			own = append(own, member{"transform", transform})
		}
		rule(match, own...)
	}
	switch {
	case b.Merge:
		rule(selected, member{"as", b.mergedName()})
	case len(selected) > 0 && len(named) > 0 && b.selection.object() != nil:
		rule(selected, member{"transform", b.withSelection(transformText{}).object()})
	case len(selected) > 0:
		rule(selected)
	}
	return nil
}

// setIncrements reads a list of TABLE.COLUMN. Other tables are read whole.
func (b *copyBuilder) setIncrements() error {
	b.increments = map[string]object{}
	for entry := range strings.SplitSeq(b.Incremental, ",") {
		table, column, _ := strings.Cut(strings.TrimSpace(entry), ".")
		if table == "" || column == "" || b.increments[table] != nil {
			return usageError("--incremental", "write orders.id,events.created_at", "want one COLUMN for all tables, or one TABLE.COLUMN for each")
		}
		b.increments[table] = object{{"increColumn", column}}
		if b.After != "" {
			b.increments[table] = append(b.increments[table], member{"startLocation", b.After})
		}
		b.transformOf(table) // it gets a rule of its own
	}
	if b.After != "" && len(b.increments) > 1 {
		return usageError("--after", "make the first copy of each table alone", "it is one value, but --incremental names several columns")
	}
	return nil
}

// mergedName is what the summary calls the merged tables.
func (b *copyBuilder) mergedName() string {
	return cmp.Or(b.As, b.target.Table)
}

// transformText is a transform of a job file.
type transformText struct {
	where                string
	columns, rename      object
	keep, drop, optional []string
	keys                 object
	pseudonyms           int
	snakeCase            bool
}

func (t *transformText) object() (o object) {
	if t.where != "" {
		o = append(o, member{"where", t.where})
	}
	if len(t.columns) > 0 {
		o = append(o, member{"columns", t.columns})
	}
	if len(t.keep) > 0 {
		o = append(o, member{"keep", t.keep})
	}
	if len(t.rename) > 0 {
		o = append(o, member{"rename", t.rename})
	}
	if len(t.drop) > 0 {
		o = append(o, member{"drop", t.drop})
	}
	if len(t.optional) > 0 {
		o = append(o, member{"optional", t.optional})
	}
	if len(t.keys) > 0 {
		o = append(o, member{"keys", t.keys})
	}
	if t.pseudonyms != 0 {
		o = append(o, member{"pseudonyms", t.pseudonyms})
	}
	if t.snakeCase {
		o = append(o, member{"snakeCase", true})
	}
	return o
}

func (b *copyBuilder) transformOf(table string) *transformText {
	if b.transforms[table] == nil {
		b.transforms[table] = new(transformText)
	}
	return b.transforms[table]
}

// column returns the transform that changes [TABLE.]COLUMN, and the column.
func (b *copyBuilder) column(text string) (*transformText, string) {
	switch table, column, hasTable := strings.Cut(text, "."); {
	case hasTable && b.hasTables:
		return b.transformOf(table), column
	case hasTable && (table == b.source.Table || table == job.MatchAll):
		return b.transformOf(""), column
	}
	return b.transformOf(""), text
}

// hiddenColumn is column for --mask and --drop. Some tables of a pattern may lack the column.
func (b *copyBuilder) hiddenColumn(text string) (*transformText, string) {
	t, name := b.column(text)
	if b.hasTables && isPattern(strings.TrimSuffix(text, "."+name)) && name != text {
		t.optional = append(t.optional, name)
	}
	return t, name
}

// shareTransformOfAll moves the transform of *.COLUMN to the job, unless that changes columns itself. Other rules can
// then stand beside it.
func (b *copyBuilder) shareTransformOfAll() {
	all := b.transforms[job.MatchAll]
	if all == nil || b.conditions[job.MatchAll] != "" || len(b.transforms) == 1 && len(b.Tables) == 0 {
		return
	}
	if shared := b.transformOf(""); len(shared.columns)+len(shared.drop) == 0 {
		shared.columns, shared.drop, shared.optional = all.columns, all.drop, all.optional
		delete(b.transforms, job.MatchAll)
	}
}

func (b *copyBuilder) setTransforms() error {
	for _, text := range b.Drop {
		t, name := b.hiddenColumn(text)
		t.drop = append(t.drop, name)
	}
	if err := b.setMasks(); err != nil {
		return err
	}
	for _, text := range b.HMACKeys {
		name, reference, _ := strings.Cut(text, "=")
		if name == "" || !isReference(reference) {
			return usageError("--hmac-key", "write 'NAME=${env:VARIABLE}', NAME=file:/path or 'NAME=${secret:ALIAS}'", "want NAME=REFERENCE, because other users of this machine can see a key in clear text")
		}
		t := b.transformOf("")
		t.keys = append(t.keys, member{name, reference})
	}
	for _, text := range b.Columns {
		name, expression, ok := strings.Cut(text, "=")
		if !ok {
			return usageError("--column", "", "want NAME=EXPRESSION")
		}
		t, name := b.column(strings.TrimSpace(name))
		t.columns = append(t.columns, member{name, expression})
	}
	return b.setSelection()
}
