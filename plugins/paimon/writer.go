package paimon

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// writer plans a run, and writes its units.
type writer struct {
	*table
	services services
	config   *WriterConfig
	setup    plugins.Setup
	survey   survey
	design   *design // nil until Map or load
	notebook plugins.Notebook
	sync     plugins.SyncRun

	attempt plugins.Attempt
	rows    *converter
	sorter  *sorter
}

var _ interface {
	plugins.Mapper
	plugins.Committer
	plugins.TableCreator
	plugins.TargetRecorder
	plugins.Rereader
	plugins.Upserter
	plugins.UnitSizer
} = (*writer)(nil)

// survey is the table as the plan has found it.
type survey struct {
	// Created is the result of createdAt; 0 if the table was missing.
	Created int64 `json:"created"`
	Schema  int64 `json:"schema"`
	Base    basis `json:"base"`
	// Columns are those that Map got. The plan may change guessed types afterwards.
	Columns []plugins.Column `json:"columns"`
}

func (s services) newWriter(config *WriterConfig, setup plugins.Setup) (plugins.Writer, error) {
	w := &writer{table: s.table(config.Address), services: s, config: config, setup: setup}
	w.Agent = w.commitUser()
	if setup.Survey == "" {
		w.survey.Columns = setup.Columns
		return w, nil
	}
	return w, json.Unmarshal([]byte(setup.Survey), &w.survey)
}

// commitUser is the same in all processes of the run.
func (w *writer) commitUser() string { return commitUserOf(w.setup.Run, w.setup.Planned) }

func commitUserOf(run string, planned time.Time) string {
	return markPrefix + digestOf(fmt.Sprintln(run, planned.UnixMicro()))
}

// Map implements plugins.Mapper.
func (w *writer) Map(ctx context.Context, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	v, err := w.latestView(ctx)
	if err != nil {
		return nil, nil, err
	}
	var base *schema
	if w.survey = (survey{}); v == nil {
		base, err = w.newSchema(source)
	} else {
		var names []string
		for _, f := range v.Fields {
			names = append(names, f.Name)
		}
		base, source = v.schema, naming.NameByPosition(w.setup, source, names)
		w.survey.Created, err = w.createdAt(ctx)
		w.survey.Schema, w.survey.Base.ID = base.ID, v.snapshot.ID
	}
	if err != nil {
		return nil, nil, err
	}
	w.survey.Columns = slices.Clone(source)
	if w.design, err = w.designFor(base, source); err != nil {
		return nil, nil, err
	}
	found, err := w.inspect(ctx, v)
	if err != nil {
		return nil, nil, err
	}
	target, err := w.design.targetFor(source)
	if err == nil {
		w.design.sizes.Mark(target)
		_, err = w.config.Sync.FindMark(target)
	}
	return target, found, err
}

// manyRuns is the number of overlapping files from which the readers of a bucket are slow.
const manyRuns = 50

// inspect completes the survey, and checks what needs the files of the table. v is nil for a new table.
func (w *writer) inspect(ctx context.Context, v *view) ([]plugins.Finding, error) {
	d := w.design
	found := slices.Concat(d.found, d.plan.Findings)
	report := func(severity plugins.Severity, reason plugins.Reason, hint, format string, args ...any) {
		found = append(found, plugins.Finding{Severity: severity, Reason: reason, Hint: hint, Text: fmt.Sprintf(format, args...)})
	}
	for i, f := range d.Fields {
		if !slices.Contains(d.written, i) && d.plan.Made.Column(f.Name) == nil { // the summary names stale columns
			report(plugins.Warn, "", "", "new rows of %s get NULL in the column %q", w.subject(), f.Name)
		}
	}
	if !d.is("file.format", "parquet") {
		report(plugins.Note, "", "a compaction by Paimon applies it", "%s has file.format=%s, but weft writes Parquet", w.subject(), d.Options["file.format"])
	}
	if w.config.syncs() && d.hasKey() {
		report(plugins.Note, rowsync.NoteCompares, "", "the sync compares the rows of %s, and commits those that differ", w.subject())
	} else if w.config.syncs() {
		report(plugins.Note, rowsync.NoteReplaces, "", "the sync replaces all rows of %s, because it has no primary key", w.subject())
	}
	if _, err := d.numbers(); err != nil || v == nil {
		return found, err
	}
	if w.isOnObjectStore() && !w.usesMetastore() && !d.base.isOn(createdOption) && !w.config.OnlyWriter {
		return nil, fault.Fatal(plugins.ReasonConfig,
			remedy.Hint("name the table by its metastore; or add %s if no job of Paimon writes or compacts it meanwhile", remedy.Writer("onlyWriter", "true")),
			"%s is on an object store, where a commit of Paimon can overwrite one of weft unless both take a lock", w.subject())
	}
	levelZero := slices.DeleteFunc(slices.Clone(v.live), func(e entry) bool { return e.File.Level > 0 })
	for _, files := range byPlace(levelZero) {
		if d.hasKey() && !d.isOn(maintainedOption) && len(files) > manyRuns {
			report(plugins.Warn, "", "let Paimon compact it, or give it the option "+maintainedOption+"=true",
				"a bucket of %s has more than %d files that were never compacted, which slows its readers", w.subject(), manyRuns)
			break
		}
	}
	v.layout = d.layout
	isInPart, err := v.scopeOf(w.config.part)
	if err != nil {
		return nil, err
	}
	w.survey.Base = v.basisOf(isInPart)
	replaces, err := w.replacesRows(ctx, v)
	if err == nil && len(d.PartitionKeys) == 0 { // otherwise only the rows say which partitions are written
		err = w.checkBuckets(ctx, v, &settlement{Added: v.live, Replaces: replaces})
	}
	return found, err
}

// Survey implements plugins.TargetRecorder.
func (w *writer) Survey(context.Context) (string, error) { return string(jsonOf(w.survey)), nil }

// MayCreate implements plugins.TableCreator.
func (w *writer) MayCreate() bool { return true }

// PlannedDDL implements plugins.TableCreator. weft runs no statements, so these only describe the changes.
func (w *writer) PlannedDDL(context.Context) (list []string, _ error) {
	d := w.design
	if w.survey.Created != 0 {
		for _, change := range d.changes {
			list = append(list, "ALTER TABLE "+w.fullName()+" "+change)
		}
		return list, nil
	}
	for _, f := range d.Fields {
		list = append(list, f.Name+" "+f.Type.String())
	}
	if d.hasKey() {
		list = append(list, "PRIMARY KEY ("+strings.Join(d.PrimaryKeys, ", ")+")")
	}
	statement := fmt.Sprintf("CREATE TABLE %s (%s)", w.fullName(), strings.Join(list, ", "))
	if len(d.PartitionKeys) > 0 {
		statement += " PARTITIONED BY (" + strings.Join(d.PartitionKeys, ", ") + ")"
	}
	return []string{statement}, nil
}

// load sets the design, and returns the latest snapshot in its schema. It also returns the latest schema.
func (w *writer) load(ctx context.Context) (v *view, latest *schema, err error) {
	if v, err = w.latestView(ctx); v == nil || err != nil {
		return nil, nil, cmp.Or(err, fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "%s does not exist", w.subject()))
	}
	if created, err := w.createdAt(ctx); err != nil || w.survey.Created != 0 && w.survey.Created != created {
		return nil, nil, cmp.Or(err, fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "%s was dropped during the run", w.subject()))
	}
	if w.design == nil {
		base, err := w.readSchema(ctx, w.survey.Schema)
		if err != nil {
			return nil, nil, err
		}
		if w.design, err = w.designFor(base, w.survey.Columns); err != nil {
			return nil, nil, err
		}
	}
	latest, v.layout = v.schema, w.design.layout
	return v, latest, nil
}

func (w *writer) schemaChanged() error {
	return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "the columns or buckets of %s have changed during the run", w.subject())
}

// Open implements plugins.Writer.
func (w *writer) Open(ctx context.Context, a plugins.Attempt) (*plugins.Manifest, error) {
	w.discard()
	v, _, err := w.load(ctx)
	if err != nil {
		return nil, err
	}
	target, err := w.design.targetFor(a.Columns)
	isSame := func(a, b plugins.Column) bool { return a.SourceType == b.SourceType && a.Nullable == b.Nullable }
	if err != nil || !slices.EqualFunc(a.Target, target, isSame) {
		return nil, cmp.Or(err, w.schemaChanged())
	}
	if w.rows, err = w.newConverter(a.Columns, a.Target, w.design.written); err != nil {
		return nil, err
	}
	o, err := w.runOutput()
	if err != nil {
		return nil, err
	}
	w.attempt, w.sorter = a, newSorter(o, newRouter(v, o.numbers, w.config.WriteMode == modeOverwrite), w.config.WriteMode == modeUpsert)
	return nil, w.fence().Check(ctx, a)
}

// Write implements plugins.Writer.
func (w *writer) Write(ctx context.Context, b *plugins.Batch) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	columns, rows := w.rows.convert(b)
	if err := w.sorter.add(ctx, columns, rows, rowInsert); err != nil {
		return err
	}
	return w.rows.refused.Err()
}

// UnitBytes implements plugins.UnitSizer.
func (w *writer) UnitBytes() int64 { return w.sorter.size() }

// stagedUnit is the content of the file that a unit leaves in the folder of the run.
type stagedUnit struct {
	Files []entry `json:"files"`
	// Routes says how the keys have got their dynamic buckets.
	Routes []route `json:"routes,omitempty"`
}

type route struct {
	Partition []byte `json:"partition"`
	Bucket    int    `json:"bucket"`
	Index     string `json:"index"`
	NewKeys   int64  `json:"new_keys"`
}

// Seal implements plugins.Writer.
func (w *writer) Seal(ctx context.Context, u plugins.Unit) (unit plugins.Manifest, err error) {
	unit = plugins.ManifestOf(w.attempt, u)
	if err := cmp.Or(context.Cause(ctx), w.fence().Check(ctx, w.attempt)); err != nil {
		return unit, err
	}
	var staged stagedUnit
	if staged.Files, err = w.sorter.finish(ctx); len(staged.Files) == 0 {
		return unit, err
	}
	r := w.sorter.router
	for _, e := range staged.Files {
		f := plugins.File{Bytes: e.File.Bytes, Rows: e.File.Rows}
		if f.Path, err = r.pathOf(e.place(), e.File.Name, nil); err != nil {
			return unit, err
		}
		f.Partition, _ = r.partitionName(e.place().partition) // it is part of the path
		unit.Files = append(unit.Files, f)
		unit.Counters.BytesWritten += f.Bytes
		if r.isDynamic() {
			staged.Routes = append(staged.Routes, route{e.Partition, e.Bucket, r.indexDigest(e.place().partition), r.newKeys[e.place()]})
			delete(r.newKeys, e.place())
		}
	}
	if unit.Store, err = w.stage(ctx, staged); err != nil {
		return unit, err
	}
	return unit, w.fence().Check(ctx, w.attempt)
}

func (w *writer) discard() {
	if w.sorter != nil {
		w.sorter.discard()
	}
}

// Close implements plugins.Writer.
func (w *writer) Close() error {
	w.discard()
	return w.Disconnect()
}

// UpsertKey implements plugins.Upserter.
func (w *writer) UpsertKey() (key, caseless []int) {
	if w.config.WriteMode != modeUpsert || w.design == nil {
		return nil, nil
	}
	return w.keyColumns(), nil
}

// keyColumns returns the columns of the job that identify a row.
func (w *writer) keyColumns() (columns []int) {
	for _, at := range w.design.indexesOf(w.rowKey(w.design)) {
		columns = append(columns, slices.Index(w.design.written, at))
	}
	return columns
}
