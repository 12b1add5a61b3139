package clickhouse

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// design is what the plan has decided. It is the Survey of the writer.
type design struct {
	// Statements create the table, or alter it in place.
	Statements []string `json:"statements,omitempty"`
	IsNew      bool     `json:"new,omitempty"`
	// Direct says why rows are inserted into the table itself; "" if they are staged.
	Direct       string `json:"direct,omitempty"`
	ReplacesRows bool   `json:"replaces_rows,omitempty"`
	KeepsAllRows bool   `json:"keeps_all_rows,omitempty"`
	// DoublesRows says that the inserts are direct, and that the engine keeps equal rows.
	DoublesRows bool `json:"doubles_rows,omitempty"`

	// Key has the indexes of the columns of ORDER BY that identify a row; nil unless the table is versioned after the run.
	// WasVersioned says so of the time before.
	Key          []int `json:"key,omitempty"`
	WasVersioned bool  `json:"was_versioned,omitempty"`
	// Replacing is nil unless the versions are in a ReplacingMergeTree of the owner.
	Replacing *replacing `json:"replacing,omitempty"`
	// RemovesOld says that a new version may not hide the old ones; see oldversions.go.
	RemovesOld bool `json:"removes_old,omitempty"`
	// Feeds is nil unless staged rows pass through materialized views.
	Feeds *feeds `json:"feeds,omitempty"`
	// SwappedID is that of the table, if a sync exchanges it because it has several partitions.
	SwappedID string `json:"swapped_id,omitempty"`
	// InPart is the condition for the old rows of the part that the run loads. It is empty for a whole table.
	InPart string `json:"in_part,omitempty"`
	// SortsStaging says that the names of the run's tables tell their target and their age.
	SortsStaging bool `json:"sorts_staging,omitempty"`

	Changes plugins.SchemaChanges `json:"changes,omitzero"`
	// Made is the migration.Stored that the run stores; "" if that stays as it is.
	Made    string   `json:"made,omitempty"`
	Rebuild *rebuild `json:"rebuild,omitempty"`
	Carry   *carry   `json:"carry,omitempty"`
	// NameInViews is set if views must follow the types of the table.
	NameInViews string `json:"name_in_views,omitempty"`
}

// Map implements plugins.Mapper.
func (w *writer) Map(ctx context.Context, source []plugins.Column) (target []plugins.Column, found []plugins.Finding, _ error) {
	w.isPlanning = true
	if err := w.loadState(ctx); err != nil {
		return nil, nil, err
	}
	if err := w.refuseCloudSync(); err != nil {
		return nil, nil, err
	}
	t, err := w.findTable(ctx, w.Table)
	if err != nil {
		return nil, nil, err
	}
	if err := w.config.resolveColumns(t); err != nil {
		return nil, nil, err
	}
	if n := len(w.config.Column); n > 0 && n != len(source) {
		return nil, nil, fault.Fatal(plugins.ReasonSchema, "", "the reader has %d columns, but the writer names %d", len(source), n)
	}
	if t != nil && len(w.config.Column) == 0 {
		source = naming.NameByPosition(w.setup, source, starNames(t.columns))
	}
	w.design = design{IsNew: t == nil, SortsStaging: w.config.syncs()}
	if len(w.config.part) > 0 {
		if w.design.InPart, err = w.partCondition(w.config.part, cmp.Or(t, new(table)).columns); err != nil {
			return nil, nil, err
		}
	}
	if err := w.chooseWay(ctx, cmp.Or(t, &table{engine: "MergeTree"})); err != nil {
		return nil, nil, err
	}
	if err := w.refuseUnprotectedStaging(ctx); err != nil {
		return nil, nil, err
	}
	var wanted []column
	if t == nil {
		if found, err = w.chooseTypes(ctx, source, nil); err != nil {
			return nil, nil, err
		}
		w.design.Changes.ChosenTypes = w.chosen.Describe()
		w.sizeNumbers(source, nil, false)
		wanted = w.wantedColumns(source, w.key())
		if w.config.readsChanges() {
			w.design.Key = w.uniqueKey(source, wanted, w.key())
		}
		if err := w.copyLayout(ctx, wanted); err != nil {
			return nil, nil, err
		}
		w.design.Statements = []string{"CREATE TABLE IF NOT EXISTS " + identifier(w.Table) + " " + w.newDefinition(wanted)}
		w.design.Made = w.madeOf(wanted).Text()
		w.noteOwnTypes(wanted, wanted, w.config.WriteMode != modeAppend && w.isStaged() && w.setup.Migration.HasAllRows &&
			schemachange.HasDeclaredTypes(w.setup.Definition, source) && w.config.SchemaChange != schemachange.Fail)
		if omitted := w.omitted(); len(omitted) > 0 {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Text: "the new " + w.subject() + " does not take over " + strings.Join(omitted, ", ")})
		}
	} else if wanted, found, err = w.migrate(ctx, t, source); err != nil {
		return nil, nil, err
	}
	if err := w.checkPart(t, source, wanted); err != nil {
		return nil, nil, err
	}
	for i, c := range wanted {
		if c.isComputed() {
			target = append(target, leftOut(source[i], c))
			text := fmt.Sprintf("%s computes the column %q, so the run leaves it out", w.subject(), c.name)
			found = append(found, plugins.Finding{Severity: plugins.Note, Reason: plugins.ReasonSchema, Text: text})
			continue
		}
		stored, err := w.typeOf(c)
		if err != nil {
			return nil, nil, err
		}
		if stored.takeValuesOf(source[i]); stored.List != nil {
			stored.List.MayBecomeText = w.mayRetype[c.name]
		}
		found = append(found, w.config.convertAsOldTool(source[i], stored, c)...)
		stored.Nullable = stored.Nullable || w.takesDefaultForNull(t, source[i], c)
		w.offerCast(source[i], stored)
		target = append(target, stored.Column)
	}
	w.numbers.Mark(target)
	if w.config.syncs() {
		found = append(found, plugins.Finding{Severity: plugins.Note, Key: "writeMode", Text: "a sync that reads all rows replaces those of " + w.subject()})
	}
	return target, append(found, w.describeFeeds()...), nil
}

func (w *writer) key() []string {
	if len(w.config.Key) == 0 && w.setup.Definition != nil {
		return w.setup.Definition.Key
	}
	return w.config.Key
}

// wantedColumns returns the columns that a new table would have.
func (w *writer) wantedColumns(source []plugins.Column, key []string) (wanted []column) {
	for i, c := range source {
		next := column{name: c.Name, typeName: typeFor(c)}.withNumberType(w.numbers[i])
		if len(w.config.Column) > 0 {
			next.name = w.config.Column[i]
		}
		var declared plugins.ColumnDefinition
		if d := w.setup.Definition; d != nil {
			declared = d.Columns[i]
		}
		if declared.Type != "" && w.setup.Definition.System == "clickhouse" {
			next.typeName = declared.Type
		} else if !declared.NotNull && !slices.Contains(key, next.name) {
			next.typeName = "Nullable(" + next.typeName + ")"
		}
		if next.comment = declared.Comment; c.Kind == plugins.KindBytes {
			next.comment = binaryComment
		}
		if declared.Type == "" || w.setup.Definition.System != "clickhouse" {
			next = next.withOwnType(c, slices.Contains(key, next.name))
		}
		wanted = append(wanted, next.withChoice(w.chosen.Of[i], key))
	}
	return wanted
}

func typeFor(c plugins.Column) string {
	width := 8 << bits.Len(uint(cmp.Or(c.Length, 8)-1))
	switch c.Kind {
	case plugins.KindBool:
		return "Bool"
	case plugins.KindInt64:
		return fmt.Sprint("Int", width)
	case plugins.KindUint64:
		return fmt.Sprint("UInt", width)
	case plugins.KindFloat32:
		return "Float32"
	case plugins.KindFloat64:
		return "Float64"
	case plugins.KindDecimal:
		if c.Precision > 0 && c.Precision <= 76 && c.Scale >= 0 && c.Scale <= c.Precision {
			return fmt.Sprintf("Decimal(%d, %d)", c.Precision, c.Scale)
		}
	case plugins.KindDate:
		return "Date32"
	case plugins.KindDatetime, plugins.KindTimestamp:
		if c.Scale == plugins.AnyScale || c.IsInferred {
			c.Scale = 6
		}
		return fmt.Sprintf("DateTime64(%d, 'UTC')", c.Scale)
	}
	return "String"
}

func (c column) declaration() string {
	if c.comment == "" {
		return identifier(c.name) + " " + c.typeName
	}
	return identifier(c.name) + " " + c.typeName + " COMMENT " + literal(c.comment)
}

// newDefinition returns what follows the name in CREATE TABLE.
func (w *writer) newDefinition(columns []column) string {
	statement := fmt.Sprintf("(%s) ENGINE = MergeTree", join(columns, column.declaration))
	if w.design.Key != nil {
		statement = fmt.Sprintf("(%s, %s) ENGINE = %s", join(columns, column.declaration), versionedElements, versionedEngine)
	}
	partitionBy, order := cmp.Or(w.config.partitionBy(), w.copied.partitionKey), orderClause(w.key())
	if partitionBy != "" {
		statement += " PARTITION BY (" + partitionBy + ")"
	}
	if w.copied.sortingKey != "" {
		order = "ORDER BY (" + w.copied.sortingKey + ")"
	}
	statement += " " + order
	if len(w.config.Partition) > 0 || w.copied != (layoutOfSource{}) && w.release() >= firstStagingRelease {
		statement += " SETTINGS allow_nullable_key = 1"
	}
	return statement
}

// firstStagingRelease is the oldest release of the server in which weft stages rows.
const firstStagingRelease = 21

// isLocalMergeTree reports whether one server alone has the parts of the table.
func (t *table) isLocalMergeTree() bool {
	isShared := strings.HasPrefix(t.engine, "Replicated") || strings.HasPrefix(t.engine, "Shared")
	return strings.HasSuffix(t.engine, "MergeTree") && !isShared
}

// chooseWay stages the rows if it can. It refuses a weaker guarantee that the job has not asked for.
func (w *writer) chooseWay(ctx context.Context, t *table) (err error) {
	d := &w.design
	d.ReplacesRows, d.KeepsAllRows = t.replacesRows() && !t.feedsViews, t.keepsAllRows()
	switch {
	case w.config.AtLeastOnce:
		d.Direct = "the job has atLeastOnce"
	case !t.isLocalMergeTree():
		d.Direct = "its engine is " + t.engine
	case w.release() < firstStagingRelease:
		d.Direct = "the server is older than version 21"
		if t.feedsViews {
			d.Direct += ", and the table has materialized views"
		}
	case t.feedsViews && w.isOld():
		d.Direct = "moved rows would not reach its materialized views"
	case t.feedsViews:
		if d.Feeds, d.Direct, err = w.findFeeds(ctx, t); err != nil {
			return err
		}
	}
	if err := w.checkFeeds(ctx, t); err != nil {
		return err
	}
	d.DoublesRows = d.Direct != "" && t.keepsEqualRows()
	switch {
	case w.config.readsChanges() && w.release() < firstVersionedRelease:
		return fault.Fatal(plugins.ReasonConfig, remedy.Hint("leave %s out", remedy.By), "a sync with --by needs version %d of the server", firstVersionedRelease)
	case w.config.WriteMode == modeAppend && t.isVersioned():
		return fault.Fatal(plugins.ReasonConfig, remedy.Hint("use weft sync, or add %s", remedy.Replace), "a sync keeps versions in %s, and these would hide added rows", w.subject())
	case w.config.syncs() && (d.Direct != "" || t.mergesRows() && !t.replacesRows()):
		return fault.Fatal(plugins.ReasonConfig, "sync into a MergeTree or a ReplacingMergeTree, or use weft copy", "a sync cannot promise the rows of %s, because %s", w.subject(), cmp.Or(d.Direct, "its engine merges rows"))
	case w.config.WriteMode == modeOverwrite && !strings.HasSuffix(t.engine, "MergeTree") && !strings.HasSuffix(t.engine, "Log") && t.engine != "Memory":
		return fault.Fatal(plugins.ReasonConfig, "append, and empty all these tables in preSql", "%s passes its rows to other tables, which would keep the old ones", w.subject())
	case d.Direct != "" && !d.ReplacesRows && !w.config.AtLeastOnce && !w.isOld():
		return fault.Fatal(plugins.ReasonConfig, remedy.Hint("to accept that, add %s", remedy.Writer("atLeastOnce", "true")), "a fault could double rows in %s, because %s", w.subject(), d.Direct)
	}
	return nil
}

// Survey implements plugins.TargetRecorder.
func (w *writer) Survey(context.Context) (string, error) {
	text, err := json.Marshal(w.design)
	return string(text), err
}

// MayCreate implements plugins.TableCreator.
func (w *writer) MayCreate() bool { return true }
