package iceberg

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// This file finds what the owner of a table has declared. weft itself declares only the identifier, and requires only its fields.

// isRequiredByOwner reports whether a field must stay required, whatever the source allows.
func (m *migrator) isRequiredByOwner(f field) bool {
	return f.Required && (!slices.Contains(m.d.identifiers, f.ID) || m.hasOwnersIdentifier)
}

// findOwnersIdentifier reports whether the table has an identifier that neither weft has made, nor the job would make.
func (m *migrator) findOwnersIdentifier() bool {
	have := m.driver.Have.Key
	if len(have) != len(m.d.identifiers) { // it has a nested field
		return true
	}
	var ofJob []string
	for i, name := range m.w.fieldNames(m.columns) {
		if slices.Contains(m.w.keyNames(), m.columns[i].Name) {
			ofJob = append(ofJob, name)
		}
	}
	isOfWeft := m.driver.Made != nil && schemachange.SameNames(m.driver.Made.Key, have)
	return len(have) > 0 && !isOfWeft && !schemachange.SameNames(ofJob, have)
}

// keepsOwnersIdentifier is false if the run asks for another key.
func (m *migrator) keepsOwnersIdentifier() bool {
	return m.hasOwnersIdentifier && (!m.driver.Rebuild || len(m.w.config.Key) == 0)
}

// noteLostIdentifier follows setIdentifier. old has the ids from before.
func (m *migrator) noteLostIdentifier(old []int) {
	var now []int
	for _, id := range m.d.identifiers {
		if former, isRetyped := m.d.former[id]; isRetyped {
			id = former.ID
		}
		now = append(now, id)
	}
	if m.hasOwnersIdentifier && !sameIDs(old, now) {
		m.d.losses = append(m.d.losses, "the identifier ("+m.d.base.namesOf(old)+")")
	}
}

// noteLostParts names what a field with another type cannot take over.
func (m *migrator) noteLostParts(old field) {
	if old.hasWriteDefault() {
		m.d.losses = append(m.d.losses, fmt.Sprintf("the default %s of %q", old.WriteDefault, old.Name))
	}
	if old.Type.hasDeclaredParts() {
		m.d.losses = append(m.d.losses, fmt.Sprintf("the required fields, defaults or comments within %q", old.Name))
	}
}

func (f field) hasWriteDefault() bool { return gjson.ParseBytes(f.WriteDefault).Type != gjson.Null }

func (t fieldType) hasDeclaredParts() bool {
	return slices.ContainsFunc(t.parts, func(part field) bool {
		isKeyOfMap := t.name == "map" && part.Name == "key"
		return part.Required && !isKeyOfMap || part.Doc != "" || part.hasWriteDefault() || part.Type.hasDeclaredParts()
	})
}

// noteLostBranches protects the other branches. They share the schema of main, but their files lack its new fields.
func (m *migrator) noteLostBranches() {
	d := m.d
	for _, name := range slices.Sorted(maps.Keys(d.Refs)) {
		if name == "main" || gjson.GetBytes(d.Refs[name], "type").Str != "branch" {
			continue
		}
		for _, f := range d.fields {
			if f.ID > d.base.LastColumn && (f.Required || d.former[f.ID].ID != 0) {
				d.losses = append(d.losses, fmt.Sprintf("the column %q in the branch %s", f.Name, name))
			}
		}
	}
}

// namesOf lists some fields, which may be nested.
func (m *metadata) namesOf(ids []int) string {
	var names []string
	for _, id := range ids {
		f, _ := m.field(id)
		names = append(names, f.Name)
	}
	return strings.Join(names, ", ")
}

// setDefaults finds the value that new rows get in each field that the job does not write.
func (w *writer) setDefaults(d *design) error {
	d.defaults = map[int]*plugins.Vector{}
	for i, f := range d.fields {
		if slices.Contains(d.written, i) || !f.hasWriteDefault() {
			continue
		}
		value, err := absentValue(field{Default: f.WriteDefault}, d.row.Parts[i], nil)
		if err != nil {
			return fault.Fatal(plugins.ReasonSchema, remedy.Hint("add the column with %s", remedy.Column),
				"the rows lack the column %q of %s, and weft cannot write its default %s", f.Name, w.subject(), f.WriteDefault)
		}
		d.defaults[i] = value
	}
	return nil
}

// withLosses lets a hint that advises a rebuild say what the table would lose by it.
func (w *writer) withLosses(hint plugins.Advice, m *metadata, source []plugins.Column) plugins.Advice {
	if !remedy.Offers(hint, remedy.Rebuild) {
		return hint
	}
	trial := *w
	trial.setup.Migration.Rebuild, trial.setup.Log = true, slog.New(slog.DiscardHandler)
	d, err := trial.designFor(m, source)
	if err != nil || d.losses == nil {
		return hint
	}
	return remedy.Hint("%s. The table then loses %s", hint, strings.Join(d.losses, ", and "))
}

// explainRefusal is withLosses for an error of designFor.
func (w *writer) explainRefusal(err error, m *metadata, source []plugins.Column) error {
	if refusal, ok := errors.AsType[*plugins.Error](err); ok && refusal.Reason == plugins.ReasonSchema && remedy.Offers(remedy.OfError(refusal), remedy.Rebuild) {
		refusal.WithAdvice(w.withLosses(remedy.OfError(refusal), m, source))
	}
	return err
}

// unappliedFindings names the declarations that the table keeps, but that weft does not apply to its own files. Iceberg
// leaves them to each writer, so they stop no job.
func (w *writer) unappliedFindings() (found []plugins.Finding) {
	d := w.design
	note := func(hint, format string, args ...any) {
		found = append(found, plugins.Finding{Severity: plugins.Note, Text: w.subject() + " " + fmt.Sprintf(format, args...), Hint: hint})
	}
	const rewrite = "rewrite_data_files of Spark applies it"
	var sorted []int
	order := gjson.GetBytes(d.text, "default-sort-order-id").Int()
	for _, id := range gjson.GetBytes(d.text, fmt.Sprintf("sort-orders.#(order-id==%d).fields.#.source-id", order)).Array() {
		sorted = append(sorted, int(id.Int()))
	}
	if sorted != nil {
		note(rewrite, "has a sort order by (%s), but weft does not sort the rows of its files", d.namesOf(sorted))
	}
	if format := d.Properties["write.format.default"]; format != "" && !strings.EqualFold(format, "parquet") {
		note(rewrite, "has write.format.default=%s, but weft writes Parquet", format)
	}
	for _, name := range slices.Sorted(maps.Keys(d.Properties)) {
		isUnapplied := name == "write.object-storage.enabled" || strings.HasPrefix(name, "write.parquet.bloom-filter-enabled.")
		if isUnapplied && strings.EqualFold(d.Properties[name], "true") {
			note(rewrite, "has %s=true, which weft does not apply to its files", name)
		}
	}
	isOutside := func(at int) bool { return !slices.Contains(d.identifiers, d.fields[at].ID) }
	hasUniqueKey := d.key != nil && (w.config.syncs() || w.config.WriteMode == modeOverwrite && w.hasSourceKey())
	if len(d.identifiers) > 0 && (!hasUniqueKey || slices.ContainsFunc(d.key, isOutside)) {
		note("a sync by that key writes each of its values once", "has the identifier (%s), but neither Iceberg nor this job tests that it is unique", d.namesOf(d.identifiers))
	}
	return found
}

// alterToTake is plugins.TargetInfo.AlterToTake, in the SQL of Spark. Iceberg changes a type only to a wider one of its kind.
func (w *writer) alterToTake(ctx context.Context, column string, values plugins.Column) (string, error) {
	m, err := w.catalog.load(ctx)
	if m == nil || err != nil {
		return "", err
	}
	s := m.schema(m.SchemaID)
	at := indexOfName(s.Fields, column)
	if at < 0 {
		return "", nil
	}
	have := s.Fields[at]
	alter := fmt.Sprintf("ALTER TABLE %s ALTER COLUMN `%s` ", w.fullName(), strings.ReplaceAll(have.Name, "`", "``"))
	switch wanted := primitiveOf(values); {
	case values.Nullable && have.Required && !slices.Contains(s.Identifiers, have.ID):
		return alter + "DROP NOT NULL", nil
	case !values.Nullable && isPromotion(have.Type.name, wanted):
		return alter + "TYPE " + strings.Replace(wanted, "long", "bigint", 1), nil
	}
	return "", nil
}
