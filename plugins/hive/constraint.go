package hive

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// defaulted is a column that the reader does not have, with the text of its DEFAULT. It is stored in plans.
type defaulted struct {
	metastore.Column
	Value string `json:"value"`
}

// filled returns the columns and keys that get values: those of the reader, then those with a default.
func (d *definition) filled() []metastore.Column {
	columns := slices.Clone(d.Written)
	for _, c := range d.Defaults {
		columns = append(columns, c.Column)
	}
	return columns
}

// constrain applies the constraints of an existing table to the definition, as Hive's INSERT does.
func (w *writer) constrain(ctx context.Context, d *definition, t *metastore.Table) error {
	const hint = "let the reader deliver the column, for example as a constant"
	var user string
	err := w.withMetastore(func(client *metastore.Client) (err error) {
		user = client.User()
		d.constraints, err = client.Constraints(ctx, t)
		return err
	})
	if err != nil {
		return err
	}
	if d.isDeclaredAlready() {
		d.Declared = metastore.Declarations{}
	}
	now := time.Now().In(w.setup.Zone)
	for _, c := range d.Columns {
		if indexOf(d.Written, c.Name) >= 0 {
			continue
		}
		expression := cmp.Or(d.constraints.Defaults[c.Name], "NULL")
		value, isNull, ok := evaluate(expression, now, user)
		switch {
		case isNull && slices.Contains(d.constraints.NotNull, c.Name):
			return w.fatal(plugins.ReasonSchema, hint, "column %q is NOT NULL, and the reader has no such column", c.Name)
		case isNull:
		case !ok || !fits(c, value):
			return w.fatal(plugins.ReasonSchema, hint, "the reader has no column %q, and its DEFAULT %.100s is not supported", c.Name, expression)
		default:
			d.Defaults = append(d.Defaults, defaulted{c, value})
		}
	}
	return nil
}

// isDeclaredAlready reports whether an earlier run has added all of Declared, and this one will not drop it.
func (d *definition) isDeclaredAlready() bool {
	isAltered := d.Before != nil || d.Made != nil || d.Redeclares || d.rewritesFiles()
	isMissing := func(column string) bool { return !slices.Contains(d.constraints.DisabledNotNull, column) }
	return !isAltered && len(d.Declared.NotNull) > 0 && !slices.ContainsFunc(d.Declared.NotNull, isMissing)
}

func fits(c metastore.Column, value string) bool {
	column, err := columnOf(c)
	if err == nil && column.Kind != plugins.KindBytes && column.Kind != plugins.KindTimestamp {
		_, err = parseValue(column, value)
		return err == nil
	}
	return false
}

var (
	castForm   = lazyregexp.New(`(?is)^cast\s*\((.*)\s+as\s+[a-z]+\s*(?:\([\d,\s]+\))?\s*\)$`)
	numberForm = lazyregexp.New(`(?i)^([-+]?[\d.]+(?:e[-+]?\d+)?)(?:y|s|l|d|bd)?$`)
	textForm   = lazyregexp.New(`(?is)^(?:date|timestamp)?\s*(?:'((?:[^'\\]|\\['"\\nrt])*)'|"((?:[^"\\]|\\['"\\nrt])*)")$`)
	unescaper  = strings.NewReplacer(`\'`, `'`, `\"`, `"`, `\\`, `\`, `\n`, "\n", `\r`, "\r", `\t`, "\t")
)

// evaluate returns the text of a DEFAULT. Hive allows a literal, a few functions, and a cast to the column's type.
func evaluate(expression string, now time.Time, user string) (value string, isNull, ok bool) {
	expression = strings.TrimSpace(expression)
	if m := castForm().FindStringSubmatch(expression); m != nil {
		expression = strings.TrimSpace(m[1])
	}
	if m := numberForm().FindStringSubmatch(expression); m != nil {
		return m[1], false, true
	}
	if m := textForm().FindStringSubmatch(expression); m != nil {
		return unescaper.Replace(m[1] + m[2]), false, true
	}
	switch word := strings.TrimSuffix(strings.ToLower(expression), "()"); word {
	case "null":
		return "", true, true
	case "true", "false":
		return word, false, true
	case "current_date":
		return now.Format(time.DateOnly), false, true
	case "current_timestamp":
		return now.Format(time.DateTime + ".999"), false, true
	case "current_user":
		return user, false, user != ""
	}
	return "", false, false
}

// constraintFindings tells what becomes of the columns that the reader does not have, and which rules weft does not apply.
func (w *writer) constraintFindings() (found []plugins.Finding) {
	d := w.planned
	warn := func(format string, args ...any) {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: "column", Text: fmt.Sprintf(format, args...)})
	}
	filled := d.filled()
	for _, c := range d.Columns {
		switch at := indexOf(filled, c.Name); {
		case at < 0 && slices.Contains(d.Changes.StaleColumns, c.Name): // the summary names it
		case at < 0:
			warn("column %q of %s gets NULL: the reader has no such column", c.Name, w.fullName())
		case at >= len(d.Written):
			warn("column %q of %s gets its DEFAULT %.100s: the reader has no such column", c.Name, w.fullName(), d.constraints.Defaults[c.Name])
		}
	}
	for _, condition := range d.constraints.Checks {
		if d.IsStaged {
			warn("%s has CHECK (%.200s); one row that violates it fails the commit of all rows", w.fullName(), condition)
		} else if !w.IsAnswered(question.UncheckedRows) {
			warn("%s has CHECK (%.200s), which weft does not test", w.fullName(), condition)
		}
	}
	return found
}

// refuseUntestedChecks asks before files are written that Hive's INSERT might refuse. Only Hive can evaluate a CHECK.
func (w *writer) refuseUntestedChecks() error {
	checks := slices.Sorted(slices.Values(w.planned.constraints.Checks))
	if len(checks) == 0 || w.planned.IsStaged || !w.MustAsk(question.UncheckedRows) {
		return nil
	}
	return question.UncheckedRows.About("", checks).Mark(w.fatal(plugins.ReasonSchema, "see that the filter of the job has that condition, or drop the constraint",
		"it has CHECK (%.200s), which weft does not test", strings.Join(checks, ") and CHECK (")))
}

// withDefaults returns an attempt whose batches also have the columns with a default.
func (d *definition) withDefaults(a plugins.Attempt) (plugins.Attempt, error) {
	a.Columns, a.Target = slices.Clone(a.Columns), slices.Clone(a.Target)
	for _, c := range d.Defaults {
		target, err := columnOf(c.Column)
		if err != nil {
			return a, err
		}
		a.Columns, a.Target = append(a.Columns, plugins.Column{Name: c.Name, Kind: plugins.KindString}), append(a.Target, target)
	}
	return a, nil
}

// writeWithDefaults writes a batch to which it adds the columns with a default.
func (w *writer) writeWithDefaults(ctx context.Context, b *plugins.Batch) error {
	return w.planned.passWithDefaults(b, func(b *plugins.Batch) error { return w.rows.Write(ctx, b) })
}

// passWithDefaults adds the columns with a default to a batch while visit has it.
func (d *definition) passWithDefaults(b *plugins.Batch, visit func(*plugins.Batch) error) error {
	own := b.Columns
	b.Columns = slices.Clone(own)
	for _, c := range d.Defaults {
		var v plugins.Vector
		v.Reset(plugins.KindString)
		for range b.Rows {
			v.AppendString(c.Value)
		}
		b.Columns = append(b.Columns, v)
	}
	err := visit(b)
	copy(own, b.Columns) // the engine hashes the converted values
	b.Columns = own
	return err
}
