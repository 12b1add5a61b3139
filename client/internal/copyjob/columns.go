package copyjob

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/transform"
)

// All flags name the columns as the source does. The transform of a rule sees the result of the job's transform. So --columns and
// --rename go into the last transform of each table, also if they hold for all tables.

// setSelection reads Keep and Rename.
func (b *Builder) setSelection() error {
	for _, text := range b.Keep {
		if name, _, isExpression := strings.Cut(text, "="); isExpression {
			return apierror.Usage("--columns", "--column computes a column, and --rename gives one another name", "it takes only names, but %s has an equals sign", name)
		}
		t, name, _ := b.selectedColumn(text)
		t.keep = append(t.keep, name)
	}
	if shared := b.selection.keep; len(shared) > 0 && len(shared) < len(b.Keep) {
		return apierror.Usage("--columns", "write TABLE.COLUMN for each column", "some columns name their table, but %s does not", shared[0])
	}
	for _, text := range b.Rename {
		old, newName, _ := strings.Cut(text, "=")
		t, name, isOptional := b.selectedColumn(old)
		newName = strings.TrimSpace(newName)
		switch {
		case name == "" || newName == "":
			return apierror.Usage("--rename", "--as renames tables", "want OLD=NEW, with the names of a column")
		case hasMember(t.rename, name):
			return apierror.Usage("--rename", "remove one of them", "%s is renamed twice", name)
		case b.hasTables && strings.Contains(old, ".") && strings.HasPrefix(newName, strings.TrimSuffix(old, name)):
			return apierror.Usage("--rename", "write TABLE.OLD=NEW", "the new name %s repeats the table", newName)
		case isOptional:
			t.allowMissing(name)
		}
		t.rename = append(t.rename, jobtext.Member{Key: name, Value: newName})
	}
	if !b.hasTables {
		b.shareSelection("")
	}
	return nil
}

// selectedColumn returns the transform and the column that an entry of --columns or --rename names. It also reports whether
// a pattern names the tables.
func (b *Builder) selectedColumn(text string) (_ *transformText, name string, hasPattern bool) {
	text = strings.TrimSpace(text)
	switch table, column, hasTable := strings.Cut(text, "."); {
	case hasTable && b.hasTables && table != job.MatchAll:
		return b.transformOf(table), column, IsPattern(table)
	case hasTable && (b.hasTables || table == b.From.Table):
		return &b.selection, column, b.hasTables
	}
	return &b.selection, text, false
}

// newNameOf returns the name in the target of a column that a flag gives as text, perhaps with its table.
func (b *Builder) newNameOf(text, name string) string {
	for _, entry := range b.Rename {
		if old, newName, _ := strings.Cut(entry, "="); hasName([]string{text, name, "*." + name}, strings.TrimSpace(old)) {
			return b.Spelled(strings.TrimSpace(newName))
		}
	}
	return b.Spelled(name)
}

// setSnakeCase spells the names of the target in snake_case. It also respells the flags that name columns of the target, so
// that they take the old spelling too.
func (b *Builder) setSnakeCase() error {
	if !b.SnakeCase {
		return nil
	}
	b.transformOf("").snakeCase = true
	b.Key, b.Partition, b.DeletedColumn = slices.Clone(b.Key), slices.Clone(b.Partition), spelling.SnakeCase(b.DeletedColumn)
	for i, name := range b.Key {
		b.Key[i] = spelling.SnakeCase(name)
	}
	for i, entry := range b.Partition {
		name, _, _ := strings.Cut(entry, "=")
		if !strings.ContainsAny(name, "(${") { // day(created) or a variable
			b.Partition[i] = spelling.SnakeCase(name) + entry[len(name):]
		}
	}
	return nil
}

// Spelled returns a name as the target gets it.
func (b *Builder) Spelled(name string) string {
	if b.SnakeCase {
		return spelling.SnakeCase(name)
	}
	return name
}

// shareSelection completes the last transform of a table. That of the job has the name "".
func (b *Builder) shareSelection(table string) {
	if len(b.Keep)+len(b.Rename) > 0 {
		b.transforms[table] = b.withSelection(*b.transformOf(table))
	}
}

// withSelection adds the entries for all tables to a transform. A table's own entry for a column wins.
func (b *Builder) withSelection(t transformText) *transformText {
	for _, r := range b.selection.rename {
		isLeftOut := hasName(t.drop, r.Key) || len(t.keep) > 0 && !hasName(t.keep, r.Key)
		if b.hasTables && isLeftOut || hasMember(t.rename, r.Key) {
			continue
		}
		if slices.Contains(b.selection.optional, r.Key) {
			t.allowMissing(r.Key)
		}
		t.rename = append(t.rename, r)
	}
	t.keep = slices.Concat(t.keep, b.selection.keep)
	for _, name := range b.addedColumns() {
		if len(t.keep) > 0 && !hasName(t.keep, name) && !hasName(t.drop, name) && !hasMember(t.columns, name) {
			t.keep = append(t.keep, name)
		}
	}
	return &t
}

// addedColumns returns the columns that other flags give all tables. A list of columns need not name them.
func (b *Builder) addedColumns() (names []string) {
	if b.History != "" {
		names = append(names, history.AddedNames()...)
	}
	shared := b.transforms[""]
	if shared == nil {
		return names
	}
	for _, c := range shared.columns {
		expression, _ := c.Value.(string)
		if (transform.Computed{Name: c.Key, Expression: expression}).MayBeNew() {
			names = append(names, c.Key)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return hasName(shared.drop, name) })
}

// allowMissing makes a renamed column optional. A mask of that column decides by itself whether it may be missing.
func (t *transformText) allowMissing(name string) {
	if !hasMember(t.columns, name) || hasName(t.optional, name) && !slices.Contains(t.optional, name) {
		t.optional = append(t.optional, name)
	}
}

func hasName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}

func hasMember(o jobtext.Object, key string) bool {
	return slices.ContainsFunc(o, func(m jobtext.Member) bool { return strings.EqualFold(m.Key, key) })
}
