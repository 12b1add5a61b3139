package iceberg

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// writer plans a run, and writes its units.
type writer struct {
	*table
	services services
	config   *WriterConfig
	setup    plugins.Setup
	survey   survey
	design   *design                  // nil until Map or load
	chosen   schemachange.Chosen      // set with design
	numbers  schemachange.NumberTypes // set with design
	notebook plugins.Notebook
	// planAgain repeats Plan for the present design. It is nil if another writer has planned the commit.
	planAgain func(context.Context) (*commitPlan, error)

	sync         plugins.SyncRun
	comparedRows *int64 // the live rows that the commit of a sync has found
	router       *filetarget.Router
	files        *dataFiles
}

var _ interface {
	plugins.Mapper
	plugins.Committer
	plugins.TableCreator
	plugins.TargetRecorder
	plugins.Rereader
} = (*writer)(nil)

// survey is the table as the plan has found it.
type survey struct {
	UUID     string `json:"uuid,omitempty"` // empty if it was missing
	Snapshot int64  `json:"snapshot"`
	// Columns are those that Map got. The plan may change guessed types afterwards.
	Columns []plugins.Column `json:"columns"`
}

func (s services) newWriter(config *WriterConfig, setup plugins.Setup) (plugins.Writer, error) {
	w := &writer{table: s.table(&config.Address), services: s, config: config, setup: setup, survey: survey{Snapshot: noSnapshot}}
	w.isWritten = true
	if hive, ok := w.catalog.(*hiveCatalog); ok {
		hive.Agent = fmt.Sprintf("weft-%x", w.snapshotID())
	}
	w.shareLoads(s.loads, setup.Run)
	if setup.Survey == "" {
		w.survey.Columns = setup.Columns
		return w, nil
	}
	return w, json.Unmarshal([]byte(setup.Survey), &w.survey)
}

// snapshotID is the same in all processes of the run.
func (w *writer) snapshotID() int64 { return snapshotIDOf(w.fullName(), w.setup.Run, w.setup.Planned) }

// Map implements plugins.Mapper.
func (w *writer) Map(ctx context.Context, source []plugins.Column) (_ []plugins.Column, found []plugins.Finding, _ error) {
	m, err := w.catalog.load(ctx)
	if m == nil && err == nil && w.isOldJob() {
		_, err = w.existing(ctx, plugins.ReasonNotFound)
	}
	if m == nil && err == nil {
		m, err = w.newTable(source)
	}
	if err != nil {
		return nil, nil, err
	}
	if len(w.config.Column.names()) == 0 {
		var names []string
		for _, f := range m.schema(m.SchemaID).Fields {
			names = append(names, f.Name)
		}
		source = naming.NameByPosition(w.setup, source, names)
	}
	w.survey = survey{UUID: m.UUID, Snapshot: m.Current, Columns: slices.Clone(source)}
	d, err := w.designFor(m, source)
	if err != nil {
		return nil, nil, w.explainRefusal(err, m, source)
	}
	for i, f := range d.plan.Findings {
		d.plan.Findings[i] = f.WithAdvice(w.withLosses(remedy.OfFinding(f), m, source))
	}
	w.design = d
	if err := w.checkPartitions(); err != nil {
		return nil, nil, err
	}
	for i, f := range d.fields {
		if !slices.Contains(d.written, i) && d.defaults[i] == nil && d.plan.Made.Column(f.Name) == nil { // the summary names stale columns
			found = append(found, plugins.Finding{Severity: plugins.Warn, Text: fmt.Sprintf("new rows of %s get NULL in the column %q", w.subject(), f.Name)})
		}
	}
	for _, p := range d.spec(d.SpecID).Fields {
		at := slices.IndexFunc(d.fields, func(f field) bool { return f.ID == p.Source })
		if at >= 0 && !slices.Contains(d.written, at) {
			name := d.fields[at].Name
			found = append(found, plugins.Finding{Severity: plugins.Warn,
				Text: fmt.Sprintf("%s is partitioned by %q, which the source lacks, so new rows share one partition", w.subject(), name)}.
				WithAdvice(remedy.Hint("if the column was renamed, add %s; or %s",
					remedy.Column.To(name+"=NEW_NAME"), schemachange.DropHint(w.setup.Migration))))
		}
	}
	found = slices.Concat(found, d.found, d.plan.Findings, w.readerFindings(source), w.unappliedFindings())
	if source := w.setup.Definition; m.file == "" && source != nil && len(source.Omitted) > 0 && len(w.config.Partition) == 0 {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Text: "the new " + w.subject() + " lacks " + strings.Join(source.Omitted, ", ")})
	}
	if w.config.syncs() {
		found = append(found, plugins.Finding{Severity: plugins.Note, Reason: rowsync.NoteCompares, Key: "writeMode",
			Text: "the sync compares the rows of " + w.subject() + ", and commits those that differ"})
		found = append(found, w.warnOfEqualityDeletes()...)
		err = w.checkSync()
	}
	target := w.withOldRules(d.targetFor(source))
	w.numbers.Mark(target)
	return target, found, err
}

func (w *writer) checkPartitions() error {
	d := w.design
	wanted, err := parseSpec(plugins.PartitionColumns(w.config.Partition), d.fields)
	if err != nil {
		return err
	}
	isSame := func(a, b partitionField) bool { return a.Source == b.Source && a.Transform == b.Transform }
	if len(wanted.Fields) > len(w.config.part) && !slices.EqualFunc(wanted.Fields, d.spec(d.SpecID).Fields, isSame) {
		return fault.Fatal(plugins.ReasonConfig, "leave out partition; or "+schemachange.DropHint(w.setup.Migration), "%s has other partitions than the job", w.subject())
	}
	if _, err = w.newDataFiles(d.written); err != nil {
		return err
	}
	return w.checkPart()
}

// Survey implements plugins.TargetRecorder.
func (w *writer) Survey(context.Context) (string, error) { return jsonOf(w.survey), nil }

// MayCreate implements plugins.TableCreator.
func (w *writer) MayCreate() bool { return !w.isOldJob() }

// PlannedDDL implements plugins.TableCreator. Iceberg has no statements, so these only describe the changes.
func (w *writer) PlannedDDL(context.Context) (list []string, _ error) {
	if w.design.file != "" {
		for _, change := range w.design.changes {
			list = append(list, "ALTER TABLE "+w.fullName()+" "+change)
		}
		return list, nil
	}
	for _, c := range w.design.columns {
		list = append(list, c.Name+" "+c.SourceType)
	}
	statement := fmt.Sprintf("CREATE TABLE %s (%s)", w.fullName(), strings.Join(list, ", "))
	if len(w.config.Partition) > 0 {
		statement += " PARTITIONED BY (" + strings.Join(plugins.PartitionColumns(w.config.Partition), ", ") + ")"
	}
	return []string{statement}, nil
}

// load sets the design from the table as it is now.
func (w *writer) load(ctx context.Context) error {
	m, err := w.existing(ctx, plugins.ReasonGone)
	if err != nil {
		return err
	}
	if w.survey.UUID != "" && w.survey.UUID != m.UUID {
		return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "%s was dropped during the run", w.subject())
	}
	w.design, err = w.designFor(m, w.survey.Columns)
	return err
}

// schemaChanges describes what Map has planned.
func (w *writer) schemaChanges() plugins.SchemaChanges {
	changes := w.design.plan.Changes()
	if w.design.plan.Made != nil {
		changes.ChosenTypes = slices.Concat(changes.ChosenTypes, w.chosen.Describe())
	}
	return changes
}

func (w *writer) schemaChanged() error {
	return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "the columns or partitions of %s have changed during the run", w.subject())
}

// Open implements plugins.Writer.
func (w *writer) Open(ctx context.Context, a plugins.Attempt) (_ *plugins.Manifest, err error) {
	if err := w.closeRouter(); err != nil {
		return nil, err
	}
	if err := w.load(ctx); err != nil {
		return nil, err
	}
	isSame := func(a, b plugins.Column) bool { return a.SourceType == b.SourceType && a.Nullable == b.Nullable }
	if !slices.EqualFunc(a.Target, pick.At(w.design.columns, w.design.written), isSame) {
		return nil, w.schemaChanged()
	}
	if w.files, err = w.newDataFiles(w.design.written); err != nil {
		return nil, err
	}
	w.router = w.files.newRouter()
	return w.router.Open(ctx, a)
}

// Write implements plugins.Writer.
func (w *writer) Write(ctx context.Context, b *plugins.Batch) error { return w.router.Write(ctx, b) }

// UnitBytes implements plugins.UnitSizer. A unit, and so its files, ends at the size that the table asks for.
func (w *writer) UnitBytes() int64 {
	bytes := w.router.UnitBytes()
	if bytes >= w.design.setting(targetBytesProperty, math.MaxInt64) {
		return math.MaxInt64
	}
	return bytes
}

// Seal implements plugins.Writer.
func (w *writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	unit, err := w.router.Seal(ctx, u)
	closed := w.files.closed
	if w.files.closed = nil; err != nil || len(closed) == 0 {
		return unit, err
	}
	store := unitStore{basis: w.design.basis()}
	if closed, store.findings, err = w.compareUnit(ctx, closed); err != nil {
		return unit, err
	}
	unit.Files, unit.Counters.BytesWritten = nil, 0
	for _, e := range closed {
		unit.Files = append(unit.Files, plugins.File{Path: e.Path, Bytes: e.Bytes, Rows: e.Rows, Partition: w.files.partitionName(e.tuple)})
		unit.Counters.BytesWritten += e.Bytes
	}
	if len(closed) > 0 {
		written, err := w.writeManifest(ctx, w.design.metadata, w.runFolder(w.design.metadata), w.snapshotID(), closed)
		if err != nil {
			return unit, err
		}
		store.manifest = text(written["manifest_path"])
	}
	unit.Store = store.String()
	return unit, nil
}

func (w *writer) closeRouter() error {
	if w.router == nil {
		return nil
	}
	return w.router.Close()
}

// Close implements plugins.Writer.
func (w *writer) Close() error { return errors.Join(w.closeRouter(), w.catalog.close()) }

// Reread implements plugins.Rereader.
func (w *writer) Reread(ctx context.Context, unit plugins.Manifest, _ []plugins.Column) (plugins.Reader, plugins.Split, error) {
	if w.config.syncs() {
		return nil, plugins.Split{}, fmt.Errorf("a sync keeps only the rows that differ; weft diff compares the table: %w", plugins.ErrNotReadable)
	}
	own := &writer{table: w.services.table(w.Address), config: w.config, setup: w.setup, survey: w.survey} // w may be writing
	if err := own.load(ctx); err != nil {
		return nil, plugins.Split{}, errors.Join(err, own.Close())
	}
	s := scan{Fields: pick.At(own.design.fields, own.design.written)}
	for _, f := range unit.Files {
		s.Tasks = append(s.Tasks, whole(tableFile{Path: f.Path, Format: "PARQUET", Rows: f.Rows}))
	}
	return &reader{table: own.table, config: new(ReaderConfig)}, plugins.Split{Data: []byte(jsonOf(s))}, nil
}

// TargetInfo implements plugins.TargetDescriber.
func (w *writer) TargetInfo() plugins.TargetInfo {
	info := plugins.TargetInfo{
		Target:    plugins.Target{Name: w.fullName(), Servers: w.servers(), Partition: w.config.part.Partition()},
		Part:      w.config.part,
		Resources: w.resources,
		Sync:      w.syncInfo(),
		Audit:     w.audit, AlterToTake: w.alterToTake,
		Delivery: plugins.Delivery{Visible: plugins.VisibleAtCommit, IsAtomic: true, Repeat: plugins.RepeatDoubles,
			Ledger: ".weft-ledger in the folder of the table"},
		Guarantee: func() (plugins.Guarantee, string) {
			return plugins.ExactlyOnce, "one snapshot makes all accepted files visible"
		},
		FindRows: func(ctx context.Context) (string, error) {
			if n, err := w.countRows(ctx, 1); n == 0 || err != nil {
				return "", err
			}
			return w.config.part.Of(w.subject()), nil
		},
	}
	if folder, isLocal := strings.CutPrefix(w.Warehouse, "file://"); isLocal && w.CatalogType == catalogHadoop {
		info.LocalFiles = []string{folder}
	}
	if w.design != nil {
		info.SchemaChanges = w.schemaChanges()
	}
	switch mode := w.config.WriteMode; {
	case mode == modeAppend:
	case mode == modePartitions:
		info.Removal, info.CountRemoved = plugins.Removal{Extent: plugins.RemovesPartitions, Key: "writeMode"}, w.countRows
	case mode == modeOverwrite || w.config.Sync.Removes():
		info.Removal, info.CountRemoved = plugins.Removal{Extent: plugins.RemovesAll, Key: "writeMode"}, w.countRows
	}
	if w.config.WriteMode == modeOverwrite && len(w.config.Partition) > 0 && len(w.config.part) == 0 {
		info.CountLostPartitions = w.countLostPartitions
	}
	if info.Removal.Extent != "" {
		info.Delivery.Empties = plugins.EmptiesAtCommit
	}
	if info.Sync.IsOn {
		info.Delivery.Repeat = plugins.RepeatMerges
	}
	return info
}

// countRows counts the rows of the data files, also those that delete files hide.
func (w *writer) countRows(ctx context.Context, _ int64) (rows int64, _ error) {
	m, err := w.catalog.load(ctx)
	if m == nil {
		return 0, err
	}
	if len(w.config.part) > 0 {
		return w.countInPart(ctx, m)
	}
	list, err := w.manifests(ctx, m.snapshot(m.Current))
	for _, of := range list {
		if of["added_rows_count"] == nil {
			return -1, nil
		} else if number(of["content"]) == contentData {
			rows += of.live("rows")
		}
	}
	return rows, err
}

// live counts the files or the rows that are not deleted.
func (m manifest) live(what string) int64 {
	return number(m["added_"+what+"_count"]) + number(m["existing_"+what+"_count"])
}
