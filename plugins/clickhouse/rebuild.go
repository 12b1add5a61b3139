package clickhouse

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// rebuild plans a table that takes the place of the job's. Views and grants refer to the name, so they stay.
type rebuild struct {
	Why string `json:"why"`
	// Definition follows the name in CREATE TABLE. It has all that the user has added. Alters are clauses that complete it.
	Definition string   `json:"definition"`
	Alters     []string `json:"alters,omitempty"`
	// OldID and OldDigest are those of the table that is replaced.
	OldID     string `json:"old_id"`
	OldDigest string `json:"old_digest"`
}

func (t *table) digest() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(t.definition))) }

// model names the table whose definition the rows of the run have. In a rebuild that is an empty one.
func (w *writer) model() string {
	if w.design.Rebuild != nil {
		return w.ownTable("model")
	}
	return w.Table
}

func (m *migrator) planRebuild() {
	r := &rebuild{Why: m.plan.WhyRebuilt, OldID: m.listed.id, OldDigest: m.table.digest()}
	m.design.Rebuild = r
	d := parseDefinition(m.table.definition)
	m.changeOrder(&d)
	elements := []string{join(m.next, d.declaration)}
	switch {
	case m.design.Replacing != nil:
	case m.design.Key != nil:
		elements = append(elements, versionedElements)
		d.setEngine(versionedEngine)
		m.allowProjections(&d)
	case m.design.WasVersioned:
		d.setEngine("MergeTree")
	}
	r.Definition = fmt.Sprintf("(%s) %s", strings.Join(append(elements, d.others...), ", "), strings.Join(d.storage, " "))
}

// allowProjections adds the setting without which a ReplacingMergeTree takes no projection, from version 24.8 on.
func (m *migrator) allowProjections(d *definition) {
	const name = "deduplicate_merge_projection_mode"
	isProjection := func(text string) bool { return strings.HasPrefix(text, "PROJECTION ") }
	settings := d.clause("SETTINGS")
	if slices.ContainsFunc(d.others, isProjection) && m.isAtLeast(24, 8) && !strings.Contains(settings, name) {
		d.replaceClause("SETTINGS", "SETTINGS "+settings+", "+name+" = 'rebuild'")
	}
}

// isRefusal reports whether the server has found fault with a statement itself.
func isRefusal(err error) bool {
	return err != nil && plugins.ClassOf(err) != plugins.Transient && exceptionText().MatchString(err.Error()) &&
		plugins.ReasonOf(err) != plugins.ReasonPermission && plugins.ReasonOf(err) != plugins.ReasonAuth
}

// createModel may be repeated. It also meets the losses that the plan could not try.
func (w *writer) createModel(ctx context.Context) error {
	r := w.design.Rebuild
	create := func(definition string) error {
		if err := w.dropOwn(ctx, w.model()); err != nil {
			return err
		}
		return w.exec(ctx, "CREATE TABLE %s %s", w.model(), definition)
	}
	refusal := create(r.Definition)
	if !isRefusal(refusal) {
		return refusal
	}
	definition, lost, err := w.reduce(r.Definition, create)
	switch {
	case err != nil:
		return err
	case !w.setup.Migration.Rebuild:
		return errors.Join(w.refuseLosses(lost, refusal), w.dropOwn(ctx, w.model()))
	}
	w.setup.Log.Warn(w.describeLosses(lost))
	return create(definition)
}

// exchangedID is that of the table that the commit exchanges; "" if it replaces partitions.
func (d *design) exchangedID() string {
	if d.Rebuild != nil {
		return d.Rebuild.OldID
	}
	return d.SwappedID
}

// checkReplaced fails if an exchange would undo a change that the table has got since the plan.
func (w *writer) checkReplaced(ctx context.Context) error {
	r, oldID := w.design.Rebuild, w.design.exchangedID()
	if oldID == "" {
		return nil
	}
	t, err := w.existingTable(ctx, w.Table, plugins.ReasonGone)
	if err != nil {
		return err
	}
	id, err := w.idOf(ctx, w.Table)
	if err == nil && (id != oldID || r != nil && t.digest() != r.OldDigest || t.feedsViews) {
		return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "%s was changed while this run rebuilt it", w.subject())
	}
	return err
}

// exchange gives a loaded table the name and the record of the job's. A second EXCHANGE would bring the old rows back,
// so only the ids say whether it is done.
func (w *writer) exchange(ctx context.Context, loaded string) error {
	for {
		id, err := w.idOf(ctx, loaded)
		switch {
		case err != nil:
			return err
		case id == w.design.exchangedID():
			w.forgetReplaced(ctx)
			return nil
		case id == "":
			return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "the staging table %s is gone", loaded)
		}
		if err := w.checkReplaced(ctx); err != nil {
			return err
		}
		listed, err := w.findListed(ctx)
		if err != nil {
			return err
		}
		listed.id = id
		listed.made = cmp.Or(w.design.Made, listed.made)
		listed.version++
		if err := w.list(ctx, listed); err != nil {
			return err
		}
		if err := w.exec(ctx, "EXCHANGE TABLES %s AND %s", loaded, identifier(w.Table)); err != nil {
			return err
		}
	}
}

// PlannedDDL implements plugins.TableCreator. The plan does not know yet how the run names its tables.
func (w *writer) PlannedDDL(context.Context) ([]string, error) {
	r := w.design.Rebuild
	if r == nil {
		return w.design.Statements, nil
	}
	const name = stagingPrefix + "new"
	exchange := fmt.Sprintf("EXCHANGE TABLES %s AND %s", name, identifier(w.Table))
	return slices.Concat([]string{"CREATE TABLE " + name + " " + r.Definition}, r.altersOf(name), []string{exchange}), nil
}

// altersOf returns Alters as statements. r may be nil.
func (r *rebuild) altersOf(table string) (statements []string) {
	for _, clause := range cmp.Or(r, new(rebuild)).Alters {
		statements = append(statements, "ALTER TABLE "+table+" "+clause)
	}
	return statements
}
