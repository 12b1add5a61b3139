package copyjob

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// Patterns splits lists of tables at their commas. It turns the * of a shell into a regular expression.
func Patterns(lists []string) (entries []string) {
	for _, list := range lists {
		parts := []string{list}
		if !strings.Contains(list, "{") { // t_\d{1,2}
			parts = strings.Split(list, ",")
		}
		for _, entry := range parts {
			if entry = strings.TrimSpace(entry); entry != job.MatchAll && !naming.IsRegexp(entry) {
				entry = strings.ReplaceAll(entry, "*", ".*")
			}
			entries = append(entries, entry)
		}
	}
	return entries
}

// IsPattern reports whether a list of tables may select several.
func IsPattern(list string) bool {
	return strings.ContainsAny(list, ",*[") || naming.IsRegexp(list)
}

// selects reports whether a pattern or a range matches the name of a table.
func selects(entry, table string) bool {
	if naming.IsRegexp(entry) {
		pattern, err := naming.CompileRegexp(entry)
		return err == nil && pattern.MatchString(table)
	}
	names, err := naming.ExpandRanges(entry)
	return err == nil && slices.Contains(names, table)
}

// setRules selects the tables: first the excluded ones, then those with a transform of their own, then the others.
func (b *Builder) setRules() error {
	if !b.hasTables {
		return nil
	}
	schemas := Patterns(b.Schemas)
	if slices.Contains(schemas, "") {
		return apierror.Usage("--schema", "", "the name of a schema is empty")
	}
	rule := func(entries []string, more ...jobtext.Member) {
		r := jobtext.Object{{Key: "match", Value: entries}}
		if len(entries) == 1 {
			r[0].Value = entries[0]
		}
		switch anyOf := "(" + strings.Join(schemas, "|") + ")"; {
		case b.From.Schema != "":
			r = append(r, jobtext.Member{Key: "schema", Value: b.From.Schema})
		case len(schemas) == 1:
			r = append(r, jobtext.Member{Key: "schema", Value: schemas[0]})
		case len(schemas) > 1 && entries[0] != job.MatchAll && naming.IsRegexp(anyOf) && !slices.Contains(schemas, job.MatchAll): // a table need not be in each
			r = append(r, jobtext.Member{Key: "schema", Value: anyOf})
		case len(schemas) > 1:
			r = append(r, jobtext.Member{Key: "schema", Value: schemas})
		}
		b.rules = append(b.rules, append(r, more...))
	}
	selected, excluded := Patterns(b.Tables), Patterns(b.Exclude)
	if slices.Contains(selected, "") || slices.Contains(excluded, "") { // an unset variable of a script
		return apierror.Usage("--table and --exclude", "", "the name of a table is empty")
	}
	if len(excluded) > 0 {
		rule(excluded, jobtext.Member{Key: "skip", Value: true})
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
		match := Patterns([]string{table})
		switch {
		case b.Merge && b.conditions[table] != "":
			return apierror.Usage("--merge", "use --where", "merged tables have one condition, but %s has its own", table)
		case b.Merge:
			return apierror.Usage("--merge", "leave the table's name out", "merged tables have the same columns, but those of %s are changed", table)
		case IsPattern(table) && len(named) > 1: // a table gets only the first rule that matches it
			return apierror.Usage(pick.If(b.conditions[table] != "", "--table-where", "TABLE.COLUMN"), "write the names of these tables out; --where gives all tables a condition",
				"the pattern %s does not go with flags for other tables, because a table could match both", table)
		case !isAll && !slices.ContainsFunc(selected, func(entry string) bool { return entry == match[0] || !IsPattern(table) && selects(entry, table) }):
			return apierror.Usage("--table", "add --table "+job.ShellWord(table), "%s has its own columns or condition, but it is not selected", table)
		}
		taken, err := regexp.Compile("^(?:" + match[0] + ")$")
		selected = slices.DeleteFunc(selected, func(entry string) bool {
			return entry == match[0] || err == nil && !IsPattern(entry) && taken.MatchString(entry)
		})
		var own []jobtext.Member
		if reader, err := b.readerOf(table); err != nil {
			return err
		} else if reader != nil {
			own = append(own, jobtext.Member{Key: "reader", Value: reader})
		}
		if transform := b.transforms[table].object(); transform != nil {
			own = append(own, jobtext.Member{Key: "transform", Value: transform})
		}
		rule(match, own...)
	}
	switch {
	case b.Merge:
		rule(selected, jobtext.Member{Key: "as", Value: b.mergedName()})
	case len(selected) > 0 && len(named) > 0 && b.selection.object() != nil:
		rule(selected, jobtext.Member{Key: "transform", Value: b.withSelection(transformText{}).object()})
	case len(selected) > 0:
		rule(selected)
	}
	return nil
}

// setIncrements reads a list of TABLE.COLUMN. Other tables are read whole.
func (b *Builder) setIncrements() error {
	b.increments = map[string]jobtext.Object{}
	for entry := range strings.SplitSeq(b.Incremental, ",") {
		table, column, _ := strings.Cut(strings.TrimSpace(entry), ".")
		if table == "" || column == "" || b.increments[table] != nil {
			return apierror.Usage("--incremental", "write orders.id,events.created_at", "want one COLUMN for all tables, or one TABLE.COLUMN for each")
		}
		b.increments[table] = jobtext.Object{{Key: "increColumn", Value: column}}
		if b.After != "" {
			b.increments[table] = append(b.increments[table], jobtext.Member{Key: "startLocation", Value: b.After})
		}
		b.transformOf(table) // it gets a rule of its own
	}
	if b.After != "" && len(b.increments) > 1 {
		return apierror.Usage("--after", "make the first copy of each table alone", "it is one value, but --incremental names several columns")
	}
	return nil
}

// mergedName returns what the summary calls the merged tables.
func (b *Builder) mergedName() string {
	return cmp.Or(b.As, b.To.Table)
}

// transformText is a transform of a job file.
type transformText struct {
	where                string
	columns, rename      jobtext.Object
	keep, drop, optional []string
	keys                 jobtext.Object
	pseudonyms           int
	snakeCase            bool
}

func (t *transformText) object() (o jobtext.Object) {
	if t.where != "" {
		o = append(o, jobtext.Member{Key: "where", Value: t.where})
	}
	if len(t.columns) > 0 {
		o = append(o, jobtext.Member{Key: "columns", Value: t.columns})
	}
	if len(t.keep) > 0 {
		o = append(o, jobtext.Member{Key: "keep", Value: t.keep})
	}
	if len(t.rename) > 0 {
		o = append(o, jobtext.Member{Key: "rename", Value: t.rename})
	}
	if len(t.drop) > 0 {
		o = append(o, jobtext.Member{Key: "drop", Value: t.drop})
	}
	if len(t.optional) > 0 {
		o = append(o, jobtext.Member{Key: "optional", Value: t.optional})
	}
	if len(t.keys) > 0 {
		o = append(o, jobtext.Member{Key: "keys", Value: t.keys})
	}
	if t.pseudonyms != 0 {
		o = append(o, jobtext.Member{Key: "pseudonyms", Value: t.pseudonyms})
	}
	if t.snakeCase {
		o = append(o, jobtext.Member{Key: "snakeCase", Value: true})
	}
	return o
}

func (b *Builder) transformOf(table string) *transformText {
	if b.transforms[table] == nil {
		b.transforms[table] = new(transformText)
	}
	return b.transforms[table]
}

// column returns the transform that changes [TABLE.]COLUMN, and the column.
func (b *Builder) column(text string) (*transformText, string) {
	switch table, column, hasTable := strings.Cut(text, "."); {
	case hasTable && b.hasTables:
		return b.transformOf(table), column
	case hasTable && (table == b.From.Table || table == job.MatchAll):
		return b.transformOf(""), column
	}
	return b.transformOf(""), text
}

// hiddenColumn returns the transform and the column that an entry of --mask or --drop names. Some tables of a pattern may
// lack the column.
func (b *Builder) hiddenColumn(text string) (*transformText, string) {
	t, name := b.column(text)
	if b.hasTables && IsPattern(strings.TrimSuffix(text, "."+name)) && name != text {
		t.optional = append(t.optional, name)
	}
	return t, name
}

// shareTransformOfAll moves the transform of *.COLUMN to the job, unless that changes columns itself. Other rules can
// then stand beside it.
func (b *Builder) shareTransformOfAll() {
	all := b.transforms[job.MatchAll]
	if all == nil || b.conditions[job.MatchAll] != "" || len(b.transforms) == 1 && len(b.Tables) == 0 {
		return
	}
	if shared := b.transformOf(""); len(shared.columns)+len(shared.drop) == 0 {
		shared.columns, shared.drop, shared.optional = all.columns, all.drop, all.optional
		delete(b.transforms, job.MatchAll)
	}
}

func (b *Builder) setTransforms() error {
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
			return apierror.Usage("--hmac-key", "write 'NAME=${env:VARIABLE}', NAME=file:/path or 'NAME=${secret:ALIAS}'", "want NAME=REFERENCE, because other users of this machine can see a key in clear text")
		}
		t := b.transformOf("")
		t.keys = append(t.keys, jobtext.Member{Key: name, Value: reference})
	}
	for _, text := range b.Columns {
		name, expression, ok := strings.Cut(text, "=")
		if !ok {
			return apierror.Usage("--column", "", "want NAME=EXPRESSION")
		}
		t, name := b.column(strings.TrimSpace(name))
		t.columns = append(t.columns, jobtext.Member{Key: name, Value: expression})
	}
	return b.setSelection()
}
