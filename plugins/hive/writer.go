package hive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// writer loads a table.
type writer struct {
	warehouse
	question.Answers
	config *WriterConfig
	setup  plugins.Setup
	notes  plugins.Notebook // only in the ApplicationMaster

	// foresees says that the table is compared with the plan as if the run had changed its columns.
	foresees bool

	// The rest is set by adopt.
	planned *definition
	files   *tablefiles.Writer
	folder  filetarget.Table
	// rows is files, or a Router for dynamic partitions and buckets.
	rows interface {
		plugins.Writer
		plugins.UnitSizer
	}

	// values is nil unless the rows of the open attempt have a column for a static key.
	values *transform.PartCheck

	// isSyncing says that a planned sync runs. Its commit looks for the files of others, also in a table that it has created.
	isSyncing bool
	// hasPlannedCommit says that this writer has read the table and its partitions for the commit.
	hasPlannedCommit bool
	// registered has the static partition, once this writer has entered its files in the metastore.
	registered map[string]*metastore.Partition
}

var (
	_ plugins.Mapper         = (*writer)(nil)
	_ plugins.TargetRecorder = (*writer)(nil)
	_ plugins.UnitSizer      = (*writer)(nil)
	_ plugins.Checker        = (*writer)(nil)
)

// load takes the definition from the plan, or from the metastore if there is no plan.
func (w *writer) load(ctx context.Context) (err error) {
	if w.planned != nil {
		return nil
	}
	d := &definition{}
	if w.setup.Survey != "" {
		err = json.Unmarshal([]byte(w.setup.Survey), d)
	} else {
		d, err = w.define(ctx, w.setup.Columns)
	}
	if err != nil {
		return err
	}
	return w.useDefinition(d)
}

// useDefinition makes the writers of files for a definition.
func (w *writer) useDefinition(d *definition) error {
	c, err := w.filesConfig(d)
	if err != nil {
		return err
	}
	if w.files, err = tablefiles.NewWriter(c, w.setup, w.find); err != nil {
		return err
	}
	w.files.RecordsAreFiles = true
	w.planned, w.folder, w.rows = d, filetarget.Table{Target: w.files.Target}, w.files
	if !d.IsStaged {
		w.folder.Sync = w.config.sync
	}
	w.folder.Versioned = w.switches(d)
	w.folder.EmptiesFirst = d.Way == byRebuild && !d.IsStaged
	if w.folder.Folders = d.Folders; !d.isDynamic() {
		w.folder.Partition = d.staticName()
	} else {
		w.folder.SyncScope = d.syncScope()
	}
	if d.isDynamic() || d.Buckets.Count > 0 {
		partitioner, err := w.newPartitioner()
		if err != nil {
			return err
		}
		w.rows = filetarget.NewRouter(w.folder, w.files.Format, partitioner, w.config.MaxOpenFiles)
	}
	return nil
}

// filesConfig returns the settings of the table's files.
func (w *writer) filesConfig(d *definition) (*tablefiles.WriterConfig, error) {
	job, c := w.config, tablefiles.NewWriterConfig()
	f := d.Format
	f.EscapeCRLF = f.EscapeCRLF && !d.IsHive1
	f.configure(&c.Place, w.Address)
	c.Path, c.WriteMode, c.MaxFileSize = d.Location, string(job.mode), job.MaxFileSize
	c.MixedSchemas = true // the metastore has the schema
	c.Compress, c.Settings, c.OnlyFinite = cmp.Or(job.Compress, d.Compress), job.Settings, d.OnlyFinite
	if f.Rows == "" && f.Escape != "" && (f.EscapeCRLF || job.OnDelimiter != "replace") {
		c.OnDelimiter = "escape"
	} else {
		c.OnDelimiter, c.Replacement = job.OnDelimiter, job.Replacement
	}
	if d.IsStaged {
		c.Path, c.WriteMode = d.Location+"/"+w.stagingName(), string(filetarget.Append)
		c.Compress, c.ORC, c.Parquet = "", nil, nil // Hive must be able to read them
	}
	var filtered []any
	for name := range strings.SplitSeq(d.BloomFilters, ",") {
		if at := indexOf(d.Written, strings.TrimSpace(name)); at >= 0 && indexOf(d.Keys, d.Written[at].Name) < 0 {
			filtered = append(filtered, d.Written[at].Name)
		}
	}
	if filtered != nil {
		c.ORC = map[string]any{"bloomFilters": filtered}
		maps.Copy(c.ORC, job.ORC)
	}
	if d.Format.FileType == parquet {
		c.Parquet = map[string]any{"timestamps": cmp.Or(d.Timestamps, "int96"), "julian": d.IsJulian}
		maps.Copy(c.Parquet, job.Parquet)
		c.HasDefaultTimes = job.Parquet["timestamps"] == nil
	}
	if err := w.valid(c); err != nil {
		return nil, err
	}
	c.IsJulian = d.HasOldCalendar && !(f.FileType == parquet && strings.EqualFold(fmt.Sprint(job.Parquet["julian"]), "false"))
	if formats, _ := hivetype.ParseTimeFormats(d.TimeFormats); formats != nil || c.IsJulian { // refuseWriting has checked them
		c.Times = &hivetype.TimeScreen{Formats: formats, IsJulian: c.IsJulian, Keys: namesOf(d.Keys)}
	} else if d.IsCopiedToORC {
		c.Times = &hivetype.TimeScreen{IsCopiedToORC: true, Keys: namesOf(d.Keys)}
	}
	if d.Format.HeaderLines > 0 {
		c.BeginWithNames()
	}
	// Partition columns are only in Column, so they are converted but not written to files.
	types := map[string]string{}
	for _, list := range [][]metastore.Column{d.Columns, d.Written} {
		for _, column := range list {
			typed, err := columnOf(column)
			if err != nil {
				return nil, w.fatal(plugins.ReasonSchema, "", "%w", err)
			}
			types[column.Name] = typed.SourceType
			isFloat := typed.Kind == plugins.KindFloat32 || typed.Kind == plugins.KindFloat64
			if isFloat && !f.isTyped() && slices.Contains(job.AllDigits, column.Name) {
				types[column.Name] = "string"
			}
		}
	}
	for _, column := range d.inFiles() {
		c.FullColumnName, c.FullColumnType = append(c.FullColumnName, column.Name), append(c.FullColumnType, types[column.Name])
	}
	for _, column := range d.filled() {
		c.Column = append(c.Column, textfile.ColumnSpec{Name: column.Name, Type: types[column.Name], Index: -1})
	}
	return c, nil
}

// Map implements plugins.Mapper.
func (w *writer) Map(ctx context.Context, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	d, err := w.define(ctx, source)
	if err == nil {
		err = w.useDefinition(d)
	}
	if err != nil {
		return nil, nil, err
	}
	if _, err := w.newValueCheck(source); err != nil {
		return nil, nil, err
	}
	if err := w.refuseUntestedChecks(); err != nil {
		return nil, nil, err
	}
	all, err := d.withDefaults(plugins.Attempt{Columns: source})
	if err != nil {
		return nil, nil, err
	}
	target, found, err := w.files.Map(ctx, all.Columns)
	if err != nil {
		return nil, nil, err
	}
	found = slices.DeleteFunc(found, func(f plugins.Finding) bool { // about the conversion of a default
		return slices.ContainsFunc(d.Defaults, func(c defaulted) bool { return f.Subject == "column "+c.Name })
	})
	target, found = target[:len(source)], slices.Concat(found, d.findings, w.constraintFindings(), w.readerFindings())
	d.numbers.Mark(target)
	found = d.noteOwnLists(target, source, found)
	for i, c := range target {
		target[i].Nullable = c.Nullable && !slices.Contains(d.constraints.NotNull, d.Written[i].Name)
		if key := indexOf(d.Keys, d.Written[i].Name); c.Kind == plugins.KindString && key >= 0 && d.Static[key] == "" {
			found = append(found, plugins.Finding{Severity: plugins.Note, Reason: plugins.ReasonSchema, Key: "partition",
				Text: fmt.Sprintf("column %q: an empty partition value becomes NULL, as in Hive", c.Name)})
		}
	}
	return target, found, nil
}

// Survey implements plugins.TargetRecorder. It returns the definition that Map has found.
func (w *writer) Survey(context.Context) (string, error) {
	data, err := json.Marshal(w.planned)
	return string(data), err
}

// TargetInfo implements plugins.TargetDescriber. An incremental job has one position for all partitions.
func (w *writer) TargetInfo() plugins.TargetInfo {
	servers, _ := metastore.ParseURIs(w.Metastore) // Validate has checked them
	var static []string
	for _, key := range slices.Sorted(maps.Keys(w.config.static)) {
		static = append(static, key+"="+w.config.static[key])
	}
	return plugins.TargetInfo{
		SchemaChanges: cmp.Or(w.planned, new(definition)).Changes,

		Target:    plugins.Target{Servers: servers, Name: w.fullName(), Partition: "/" + strings.Join(static, "/")},
		Resources: func() []plugins.Resource { return w.resources(w.fullName(), len(static) > 0) },
		Guarantee: w.Guarantee, Delivery: w.delivery(), Removal: w.Removal(), CountRemoved: w.CountRemoved, Sync: w.syncInfo(),
		FindRows: w.FindRows, Audit: w.Audit, CheckCommit: w.CheckCommit, DuplicateRows: w.DuplicateRows, AlterToTake: w.alterToTake,
	}
}

// Guarantee is plugins.TargetInfo.Guarantee.
func (w *writer) Guarantee() (plugins.Guarantee, string) {
	if w.planned != nil && w.planned.IsStaged {
		return plugins.ExactlyOnce, "one transaction of Hive inserts the units that were accepted, and records that it did"
	}
	if w.planned != nil && isOnObjectStore(w.planned.Location) && !w.folder.Versioned {
		return w.folder.Guarantee()
	}
	return plugins.ExactlyOnce, "files and partitions become visible in one commit of the units that were accepted"
}

// Check implements plugins.Checker.
func (w *writer) Check(ctx context.Context) []plugins.Finding {
	if err := w.load(ctx); err != nil {
		return []plugins.Finding{plugins.FindingOf("table", err)}
	}
	d := w.planned
	defer w.foresee()()
	var found []plugins.Finding
	say := func(severity plugins.Severity, key, format string, args ...any) {
		found = append(found, plugins.Finding{Severity: severity, Key: key, Text: fmt.Sprintf(format, args...)})
	}
	switch {
	case d.IsNew:
		say(plugins.Note, "table", "%s will be created; weft plan prints the DDL", w.fullName())
	case d.IsStaged:
		say(plugins.OK, "table", "%s has %d columns", w.fullName(), len(d.Columns))
	case w.config.FileType != "" && w.config.FileType != d.Format.FileType:
		say(plugins.Warn, "fileType", "%s exists and has %s files, so fileType %s has no effect", w.fullName(), d.Format.FileType, w.config.FileType)
	default:
		say(plugins.OK, "table", "%s has %d columns in %s files", w.fullName(), len(d.Columns), d.Format.FileType)
	}
	if d.IsStaged {
		return slices.Concat(found, w.checkStaging(ctx))
	}
	if !d.IsNew && w.config.Location != "" && !strings.HasSuffix(d.Location, strings.TrimPrefix(strings.TrimRight(w.config.Location, "/"), "file://")) {
		say(plugins.Warn, "location", "%s exists at %s, so location has no effect", w.fullName(), d.Location)
	}
	if err := w.checkFolderOfNewTable(ctx); err != nil {
		return append(found, plugins.FindingOf("location", err))
	}
	limit := w.partitionLimit(d.HasSourceKeys)
	switch change, err := w.previewCommit(ctx); {
	case err != nil:
		found = append(found, w.modeFinding(err))
	case d.isDynamic() && w.emptiesOthers(d):
		say(plugins.Note, "partition", "the rows decide the partitions, at most %d; the run empties those that get no rows", limit)
	case d.isDynamic():
		say(plugins.Note, "partition", "the rows decide the partitions, at most %d; writeMode %s applies to those that get rows", limit, w.config.mode)
	case w.folder.Versioned && change.Kept.Files == 0:
	case w.folder.Versioned:
		say(plugins.Note, "writeMode", "the commit copies %d old files of %d bytes", change.Kept.Files, change.Kept.Bytes)
	case change.Replaces:
		say(plugins.Note, "writeMode", "old files in %s will be deleted for good when the new ones are visible", change.Location)
	default:
		say(plugins.Note, "writeMode", "the new files go to %s, which holds %d files", change.Location, change.Kept.Files)
	}
	if !d.IsNew || w.folder.Versioned {
		say(plugins.Note, "commit", "%s", w.commitNote())
	}
	return append(found, w.folder.Check(ctx)...)
}

// modeFinding reports a refusal of the old rows. It only warns if preSql may remove them, or if they may be those of a
// commit that is being resumed. Prepare decides.
func (w *writer) modeFinding(err error) plugins.Finding {
	f := plugins.FindingOf("writeMode", err)
	switch {
	case f.Reason != plugins.ReasonExists:
	case w.deletesFirst():
		f.Severity, f.Text = plugins.Warn, f.Text+"; the run fails unless preSql removes them"
	case w.planned.IsStaged, len(w.config.PostSQL) > 0:
		f.Severity, f.Text = plugins.Warn, f.Text+"; a new run fails"
	}
	return f
}

// Open implements plugins.Writer.
func (w *writer) Open(ctx context.Context, a plugins.Attempt) (_ *plugins.Manifest, err error) {
	if err := w.load(ctx); err != nil {
		return nil, err
	}
	if w.values, err = w.newValueCheck(a.Columns); err != nil {
		return nil, err
	}
	if a, err = w.planned.withDefaults(a); err != nil {
		return nil, err
	}
	return w.rows.Open(ctx, a)
}

// Write implements plugins.Writer.
func (w *writer) Write(ctx context.Context, b *plugins.Batch) error {
	if err := w.checkValues(b); err != nil {
		return err
	}
	for _, i := range w.planned.Ignored { // so the engine hashes what the table has
		v := &b.Columns[i]
		v.Reset(v.Kind)
		for range b.Rows {
			v.AppendNull()
		}
	}
	if len(w.planned.Defaults) > 0 {
		return w.writeWithDefaults(ctx, b)
	}
	return w.rows.Write(ctx, b)
}

// UnitBytes implements plugins.UnitSizer.
func (w *writer) UnitBytes() int64 { return w.rows.UnitBytes() }

// Seal implements plugins.Writer.
func (w *writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	m, err := w.rows.Seal(ctx, u)
	if !w.planned.isDynamic() {
		for i := range m.Files {
			m.Files[i].Partition = w.planned.staticName()
		}
	}
	return m, err
}

// Close implements plugins.Writer.
func (w *writer) Close() error {
	if w.disconnect(); w.rows == nil {
		return nil
	}
	return errors.Join(w.rows.Close(), w.files.Close()) // files may own the table
}

// delivery is plugins.TargetInfo.Delivery. The files of a transactional table go into the folder of its staging table.
func (w *writer) delivery() plugins.Delivery {
	d := plugins.Delivery{Visible: plugins.VisibleAtCommit, Repeat: plugins.RepeatDoubles, MovesFiles: true,
		Ledger: ".weft-ledger-NAME beside the folder of the table"}
	if w.planned != nil && w.planned.IsStaged {
		d.IsAtomic = true
		d.Ledger = ".weft-ledger-NAME in stagingPath"
	}
	switch first := w.removalByStatements().Extent; {
	case first == plugins.RemovesAll, first == plugins.RemovesSome:
		d.Empties = plugins.EmptiesInPrepare
	case w.config.mode == filetarget.Overwrite:
		d.Empties = plugins.EmptiesAtCommit
	}
	return d
}
