package clickhouse

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// writer encodes rows and inserts them. The Store of a staged unit is its table, or its file.
type writer struct {
	client
	question.Answers
	config    *WriterConfig
	setup     plugins.Setup
	design    design
	chosen    schemachange.Chosen      // set by Map
	numbers   schemachange.NumberTypes // set by Map
	mayRetype map[string]bool          // set by noteOwnTypes
	copied    layoutOfSource           // set by Map
	notebook  plugins.Notebook
	sync      plugins.SyncRun
	// files is nil unless small units stay in the run folder; see smallchanges.go.
	files rowsync.RowFiles
	// isPlanning says that Map was called.
	isPlanning bool

	attempt plugins.Attempt
	// written has the places of the attempt's columns in a batch; nil unless the table computes some of the others.
	written   []int
	types     []*valueType
	converter *special.BatchConverter
	refused   plugins.Refusals
	// request has the rows that are not sent yet. into is the table of the unit; "" before its first row.
	request   []byte
	into      string
	unitBytes int64
	insert    backgroundInsert
	// hasFarDates is nil until the server has been asked.
	hasFarDates *bool
}

var _ interface {
	plugins.Mapper
	plugins.Committer
	plugins.TableCreator
	plugins.TargetRecorder
	plugins.Rereader
} = (*writer)(nil)

// insertBytes is large, because each insert makes a part that the server must merge.
const insertBytes = 8 << 20

func newWriter(config *WriterConfig, setup plugins.Setup) (plugins.Writer, error) {
	config.writes = true
	w := &writer{client: client{Connection: &config.Connection}, config: config, setup: setup}
	return w, json.Unmarshal([]byte(cmp.Or(setup.Survey, "{}")), &w.design)
}

func (w *writer) isStaged() bool { return w.design.Direct == "" }

// Open implements plugins.Writer.
func (w *writer) Open(ctx context.Context, a plugins.Attempt) (_ *plugins.Manifest, err error) {
	w.insert.abandon()
	a, w.written = withoutComputed(a)
	w.attempt, w.request, w.into, w.unitBytes = a, w.request[:0], "", 0
	if w.converter, err = special.NewBatchConverter(a.Columns, a.Target, plugins.Setup{Zone: w.setup.Zone}); err != nil {
		return nil, err
	}
	if w.config.EmptyAsNull {
		w.converter.BlankIsNull()
	}
	if err := w.checkFence(ctx); err != nil {
		return nil, err
	}
	if err := w.loadTypes(ctx, w.model()); err != nil {
		return nil, err
	}
	for i, t := range w.types {
		if t.Kind == plugins.KindTimestamp && a.Columns[i].Kind == plugins.KindString && !w.isOld() { // a text without an offset is in the zone of the column
			if w.converter.Columns()[i], err = plugins.NewConverter(a.Columns[i], a.Target[i], t.zone); err != nil {
				return nil, err
			}
		}
	}
	return nil, nil
}

// Close implements plugins.Writer.
func (w *writer) Close() error {
	w.insert.abandon()
	return w.client.Close()
}

func (w *writer) loadTypes(ctx context.Context, table string) error {
	var current []column
	err := w.connect(ctx)
	if err == nil && w.files != nil && table == w.Table { // the commit compares the plan with the table
		current = mapped(w.attempt.Target, func(c plugins.Column) column { return column{name: c.Name, typeName: c.SourceType} })
	} else if err == nil {
		current, err = w.describe(ctx, identifier(table))
	}
	if err == nil {
		w.types, err = w.plannedTypes(w.attempt.Target, current)
	}
	for i, c := range w.attempt.Columns {
		if err == nil && c.KeepsSpelling {
			err = w.types[i].protectTexts()
		}
	}
	return err
}

// Write implements plugins.Writer.
func (w *writer) Write(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	garbage.Limit()
	if w.written != nil {
		defer narrow(b, w.written)()
	}
	w.refused.Reset(b.Rows)
	w.converter.Convert(b, &w.refused)
	if err := w.limitDates(ctx, b); err != nil {
		return err
	}
	before := len(w.request)
	if before > insertBytes/16 { // one step leaves less garbage than many
		w.request = slices.Grow(w.request, max(0, insertBytes+plugins.DefaultBatchBytes-before))
	}
	marksDefaults := w.marksDefaults()
	for row := range b.Rows {
		start := len(w.request)
		for i := 0; i < len(w.types) && !w.refused.Has(row); i++ {
			if marksDefaults && w.markDefault(w.types[i], &b.Columns[i], row) {
				continue
			}
			var err error
			if w.request, err = w.types[i].encode(w.request, &b.Columns[i], row); err != nil {
				w.refused.Add(plugins.RowError{Index: row, Column: w.types[i].Name, Code: plugins.RowConversion, Cause: err.Error()})
				w.request = w.request[:start]
			}
		}
	}
	w.unitBytes += int64(len(w.request) - before)
	for i, t := range w.types {
		if t.isRespelled() || t.replacesNull(&b.Columns[i]) {
			respell(&b.Columns[i], t)
		}
	}
	if len(w.request) >= insertBytes {
		return cmp.Or(w.flush(ctx), w.refused.Err())
	}
	return w.refused.Err()
}

// respell gives values the text with which they are read back, because the engine hashes them.
func respell(v *plugins.Vector, t *valueType) {
	var stored plugins.Vector
	var encoded bytes.Buffer
	stored.Reset(v.Kind)
	d := decoder{in: bufio.NewReader(&encoded), maxBytes: math.MaxInt}
	for row := range v.Len() {
		if value, err := t.encode(nil, v, row); err != nil {
			stored.AppendNull()
		} else {
			encoded.Write(value)
			d.value(&stored, t)
		}
	}
	*v = stored
}

func (w *writer) flush(ctx context.Context) error {
	if err := w.insert.wait(ctx); err != nil || len(w.request) == 0 {
		return err
	}
	if !w.isStaged() {
		w.into = w.Table
	} else if w.into == "" {
		w.into = w.ownTable(rand.Text())
		if err := w.createLike(ctx, w.into); err != nil {
			return err
		}
		if err := w.createFeeds(ctx, w.into); err != nil {
			return err
		}
	}
	if err := w.loadTypes(ctx, w.into); err != nil {
		return err
	}
	columns := join(w.types, func(t *valueType) string { return identifier(t.Name) })
	parameters := jsonWriteSettings(w.types)
	parameters.Set("query", fmt.Sprintf("INSERT INTO %s (%s) FORMAT %s", identifier(w.into), columns, w.rowFormat()))
	w.request = w.insert.start(ctx, &w.client, parameters, w.request)
	return nil
}

// Seal implements plugins.Writer.
func (w *writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	if err := w.keepSmallUnit(ctx); err != nil {
		return plugins.Manifest{}, err
	}
	err := cmp.Or(w.flush(ctx), w.insert.wait(ctx))
	m := plugins.ManifestOf(w.attempt, u)
	if m.Counters.BytesWritten = w.unitBytes; w.isStaged() {
		m.Store = w.into
	}
	w.into, w.unitBytes = "", 0
	return m, cmp.Or(err, w.checkFence(ctx))
}

// Reread implements plugins.Rereader.
func (w *writer) Reread(ctx context.Context, unit plugins.Manifest, columns []plugins.Column) (plugins.Reader, plugins.Split, error) {
	config, split := &ReaderConfig{Connection: *w.Connection}, plugins.Split{Data: []byte("{}")}
	if !w.isStaged() || !w.design.KeepsAllRows {
		return nil, split, fmt.Errorf("the rows are not staged, or the table merges or expires them: %w", plugins.ErrNotReadable)
	}
	isDefaulted := func(a plugins.Adjustment) bool { return a.Change == defaultForNull }
	if unit.Notes != nil && slices.ContainsFunc(unit.Notes.Adjusted, isDefaulted) || slices.ContainsFunc(columns, isJSONColumn) {
		return nil, split, fmt.Errorf("the server has computed a DEFAULT, or has rewritten a value of the type JSON: %w", plugins.ErrNotReadable)
	}
	if slices.ContainsFunc(columns, isLeftOut) {
		return nil, split, fmt.Errorf("the server has computed a column of the job: %w", plugins.ErrNotReadable)
	}
	if config.Table = cmp.Or(unit.Store, w.model()); unit.Store == "" {
		config.Where = "0"
	}
	r := newReader(config, plugins.Setup{Columns: columns, MaxRowBytes: math.MaxInt32})
	if t, err := r.findTable(ctx, config.Table); t == nil {
		err = cmp.Or(err, fmt.Errorf("the rows have joined the others of the table; weft diff compares it: %w", plugins.ErrNotReadable))
		return nil, split, errors.Join(err, r.Close())
	}
	return r, split, nil
}

// TargetInfo implements plugins.TargetDescriber.
func (w *writer) TargetInfo() plugins.TargetInfo {
	info := plugins.TargetInfo{Target: plugins.Target{Name: w.Database + "." + w.Table, Servers: []string{w.server()}, Partition: w.config.part.Partition()},
		Part: w.config.part, Resources: w.resources,
		Delivery: w.delivery(), FindRows: w.findRows, Audit: w.audit, Sync: w.syncInfo(), Guarantee: w.guarantee, AlterToTake: w.alterToTake,
		SchemaChanges: w.design.Changes, DependsOnOrder: !w.config.syncs()} // many engines keep the last row of a key
	switch {
	case w.config.WriteMode != modeAppend:
		info.Removal, info.CountRemoved = plugins.Removal{Extent: plugins.RemovesAll, Key: "writeMode"}, w.countRows
	case len(w.config.PreSQL) > 0:
		info.Removal = plugins.Removal{Extent: plugins.MayRemove, Key: "preSql", Statements: strings.Join(w.config.PreSQL, "; ")}
		info.CountRemoved = func(context.Context, int64) (int64, error) { return -1, nil }
	}
	if w.config.WriteMode == modeOverwrite && w.isStaged() && len(w.config.expressions) > 0 && len(w.config.part) == 0 {
		info.CountLostPartitions = w.countLostPartitions
	}
	if d := info.Delivery; d.AddsDirectly() && d.Empties == "" {
		info.IrreversibleRows = "its rows in " + w.subject()
	}
	return info
}

// delivery is plugins.TargetInfo.Delivery.
func (w *writer) delivery() plugins.Delivery {
	d := plugins.Delivery{Visible: plugins.VisibleAtWrite, Repeat: plugins.RepeatDoubles, Ledger: "rows of " + recordsTable}
	if w.isStaged() {
		d.Visible = plugins.VisibleAtCommit
	}
	if w.design.ReplacesRows || w.config.syncs() {
		d.Repeat = plugins.RepeatMerges
	}
	switch replaces := w.config.WriteMode != modeAppend; {
	case w.deletesFirst(), replaces && d.IsDirect():
		d.Empties = plugins.EmptiesInPrepare
	case replaces:
		d.Empties = plugins.EmptiesAtCommit
	}
	return d
}

// deletingAlter matches ClickHouse's own statement for deleting rows. Its groups are the table and the condition.
var deletingAlter = lazyregexp.New(`(?is)^\s*alter\s+table\s+(\S+)(?:\s+on\s+cluster\s+\S+)?\s+delete\s+(.*)`)

// deletesFirst reports whether preSql deletes recent rows of the table. Jobs use it to load the same day again.
func (w *writer) deletesFirst() bool {
	statements := mapped(w.config.PreSQL, func(statement string) string {
		text, _ := w.userStatement(statement)
		return deletingAlter().ReplaceAllString(sqltext.TrimComments(string(text), false), "DELETE FROM $1 $2")
	})
	removal := sqltext.RemovalBy(statements, sqltext.Table{Schema: w.Database, Name: w.Table}, '`')
	return removal.Extent != plugins.MayRemove && ledger.RemovesRecentRows(removal)
}

func (w *writer) guarantee() (plugins.Guarantee, string) {
	switch {
	case w.isStaged():
		return plugins.ExactlyOnce, "each unit has its own table, and the commit moves the accepted ones"
	case w.design.ReplacesRows:
		return plugins.EffectivelyOnce, "a row that is sent again replaces itself, for queries with FINAL"
	}
	return plugins.AtLeastOnce, "rows are inserted directly, because " + w.design.Direct
}

func (w *writer) countRows(ctx context.Context, most int64) (int64, error) {
	if len(w.config.part) > 0 {
		return w.countInPart(ctx, most)
	}
	if w.addsVersions() {
		if err := w.keepState(ctx); err != nil {
			return 0, err
		}
	}
	switch s := w.state; {
	case s != nil && !s.hasRows:
		return 0, nil
	case s != nil && most == 1:
		return 1, nil
	}
	t, err := w.findTable(ctx, w.Table)
	if t == nil {
		return 0, err
	}
	return w.askNumber(ctx, "SELECT count() FROM (SELECT 1 FROM %s LIMIT %d)", w.currentRows(t.isVersioned() || w.design.Replacing != nil), most)
}

func (w *writer) findRows(ctx context.Context) (string, error) {
	if n, err := w.countRows(ctx, 1); n == 0 {
		return "", err
	}
	return w.config.part.Of(w.subject()), nil
}
