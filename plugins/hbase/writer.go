package hbase

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// writer sends each batch and waits until the servers have stored or refused each row.
type writer struct {
	// comparesOnly says that the writer serves an audit.
	comparesOnly bool
	connection
	config  *WriterConfig
	sync    plugins.SyncRun
	syncKey []int // the columns that make the key of a row, as Map has found them
	changes plugins.SchemaChanges
	// listedParts has the keyParts of the rows that ListKeys has returned last, by their row keys.
	listedParts map[string]keyParts

	attempt   plugins.Attempt
	converter *plugins.BatchConverter
	encoder   encoder
	timestamp int64 // of all cells, unless it comes from a column
	puts      hbaseclient.Puts
	cells     []rowCell
	refused   plugins.Refusals
	digests   digests
	unitBytes int64
}

var _ interface {
	plugins.Writer
	plugins.Mapper
	plugins.Checker
	plugins.Committer
	plugins.RunRereader
} = (*writer)(nil)

func newWriter(c *WriterConfig, s plugins.Setup, find hbaseclient.Find) *writer {
	w := &writer{connection: connection{find: find, settings: c.HBaseConfig, setup: s}, config: c,
		puts: hbaseclient.Puts{Table: c.table, SkipWAL: !c.WAL, TTL: c.TTL}}
	w.useSourceKey()
	return w
}

// Guarantee is plugins.TargetInfo.Guarantee.
func (w *writer) Guarantee() (plugins.Guarantee, string) {
	why := "rows are visible at once, and a repeated row overwrites its own cells"
	if w.config.Version.Value == versionNow {
		why = "rows are visible at once, and a repeated row adds a version with the same values"
	}
	if !w.config.WAL {
		why += "; but " + noWAL.Message
	}
	return plugins.EffectivelyOnce, why
}

// TargetInfo implements plugins.TargetDescriber.
func (w *writer) TargetInfo() plugins.TargetInfo {
	name, quorum := w.config.table.String(), jobsetting.FlattenHadoopConfig(w.settings)["hbase.zookeeper.quorum"]
	return plugins.TargetInfo{
		Target:    plugins.Target{Servers: strings.Fields(strings.ReplaceAll(quorum, ",", " ")), Name: name},
		Resources: func() []plugins.Resource { return w.resources(name) },
		Guarantee: w.Guarantee, Delivery: w.delivery(), FindRows: w.FindRows, Audit: w.Audit, Sync: w.syncInfo(),
		Removal: w.Removal(), CountRemoved: w.CountRemoved, DeletedStore: w.DeletedStore, SchemaChanges: w.changes, Losses: w.losses(),
	}
}

var noWAL = plugins.Loss{Code: "no_wal", Message: "walFlag is false, so a region server that dies loses rows"}

// losses is plugins.TargetInfo.Losses.
func (w *writer) losses() []plugins.Loss {
	if w.config.WAL {
		return nil
	}
	return []plugins.Loss{noWAL}
}

// Check implements plugins.Checker. Map checks the columns, which may depend on those of the reader.
func (w *writer) Check(ctx context.Context) []plugins.Finding {
	var regions []*hbaseclient.Region
	client, err := w.connect()
	if err == nil {
		regions, err = client.Regions(ctx, w.config.table, hbaseclient.Range{})
	}
	return findingOf(fmt.Sprintf("table %s exists; regions: %d", w.config.table, len(regions)), err)
}

// Map implements plugins.Mapper.
func (w *writer) Map(ctx context.Context, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	l, err := newLayout(w.config, source, w.setup.Zone)
	if err != nil {
		return nil, nil, err
	}
	client, err := w.connect()
	if err != nil {
		return nil, nil, err
	}
	columns := l.cellColumns()
	if source, ok := w.setup.Peer.(*ReaderConfig); ok && w.config.writesVersions() {
		columns = newCellIndex(source.fields).columns
	}
	err = client.CheckWrite(ctx, w.config.table, columns)
	if w.config.Truncate && (err == nil || plugins.ReasonOf(err) == plugins.ReasonSpace) {
		err = client.CheckTruncate(ctx, w.config.table)
	}
	if err == nil && w.config.syncs() {
		err = w.planSync(ctx, l)
	}
	return l.target, l.findings, err
}

var _ plugins.Upserter = (*writer)(nil)

// UpsertKey returns the columns of the row key, unless a column gives each row its own version.
func (w *writer) UpsertKey() (key, caseless []int) {
	l, err := newLayout(w.config, w.setup.Columns, w.setup.Zone) // Map has reported the error
	if err != nil || l.version != nil || w.config.writesVersions() {
		return nil, nil
	}
	for _, f := range l.keyFields {
		key = append(key, f.source)
	}
	slices.Sort(key)
	return slices.Compact(key), nil
}

// Open implements plugins.Writer.
func (w *writer) Open(_ context.Context, a plugins.Attempt) (_ *plugins.Manifest, err error) {
	w.attempt, w.unitBytes = a, 0
	if _, err := w.connect(); err != nil {
		return nil, err
	}
	if w.timestamp, err = w.fixedTimestamp(); err != nil {
		return nil, err
	}
	if w.encoder.layout, err = newLayout(w.config, a.Columns, w.setup.Zone); err != nil {
		return nil, err
	}
	w.converter, err = plugins.NewBatchConverter(a.Columns, w.encoder.target, w.setup.Zone)
	return nil, err
}

// usesRunTime reports whether all cells have the plan time as their timestamp. A repeated
// row then adds no version, and a leftover process of this run cannot overwrite the rows of
// a later run.
func (w *writer) usesRunTime() bool {
	return w.config.Version == Version{} && !w.config.writesVersions() && !w.setup.Planned.IsZero()
}

func (w *writer) fixedTimestamp() (int64, error) {
	switch value := w.config.Version.Value; {
	case w.usesRunTime():
		return w.setup.Planned.UnixMilli(), nil
	case value == "" || value == versionNow:
		return hbaseclient.ServerTime, nil
	default:
		return parseTimestamp(string(value), w.setup.Zone)
	}
}

// Write implements plugins.Writer.
func (w *writer) Write(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if w.converter == nil {
		return errNotOpen
	}
	w.refused.Reset(b.Rows)
	w.converter.Convert(b, &w.refused)
	w.encoder.encode(b, &w.refused)
	send := w.putBatch
	if w.config.syncs() {
		send = w.syncBatch
	}
	if err := send(ctx); err != nil {
		return err
	}
	w.digests.fill(b, &w.encoder.stored)
	return w.refused.Err()
}

// putBatch writes all rows of the encoded batch.
func (w *writer) putBatch(ctx context.Context) error {
	rows := w.encoder.stored.Rows
	for i := range rows {
		if !w.refused.Has(i) && w.findCells(i) {
			w.addRow(i)
		}
		if w.puts.Full() || i == rows-1 {
			w.unitBytes += int64(w.puts.Bytes())
			if err := w.client.Put(ctx, &w.puts, w.refused.Add); err != nil {
				return err
			}
		}
	}
	if w.config.NullMode == nullDelete && w.usesRunTime() {
		return w.deleteNullCells(ctx)
	}
	return nil
}

// deleteNullCells removes the older values of the columns that are NULL in the encoded batch. A marker is just before the time
// of the run, so it hides no cell of that run.
func (w *writer) deleteNullCells(ctx context.Context) error {
	e := &w.encoder
	deletes := hbaseclient.Puts{Table: w.config.table, SkipWAL: !w.config.WAL, Deletes: true}
	for row := range e.stored.Rows {
		for n, f := range e.cells {
			if !w.refused.Has(row) && e.stored.Columns[1+n].IsNull(row) && !f.cell.IsFamily() {
				deletes.Add(e.keys.Bytes(row), f.cell, w.timestamp-1, nil)
			}
		}
		deletes.EndRow(row)
		if deletes.Full() || row == e.stored.Rows-1 && deletes.Bytes() > 0 {
			if err := w.client.Put(ctx, &deletes, w.refused.Add); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *writer) addRow(i int) {
	e := &w.encoder
	key, timestamp := e.keys.Bytes(i), w.timestamp
	if e.version != nil {
		timestamp = e.timestamps[i]
	}
	for _, cell := range w.cells {
		w.puts.Add(key, cell.column, timestamp, cell.value)
	}
	w.puts.EndRow(i)
}

// findCells fills w.cells. It returns false if it refuses the row.
func (w *writer) findCells(i int) bool {
	cells, blamed, err := w.encoder.appendCells(w.cells[:0], i)
	if w.cells = cells; err != nil {
		blamed.refuse(&w.refused, i, plugins.RowConversion, err.Error())
		return false
	}
	if len(cells) == 0 { // DataX leaves such a row out
		w.refused.Add(plugins.RowError{Index: i, Filtered: w.config.dialect == plugins.DialectDataX, Code: plugins.RowNull, Cause: `all cells are NULL, and HBase cannot store a row key alone: set nullMode to "empty" to keep such rows`})
	}
	return len(cells) > 0
}

// Seal implements plugins.Writer. The rows are stored already.
func (w *writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	u.Counters.BytesWritten, w.unitBytes = w.unitBytes, 0
	return plugins.ManifestOf(w.attempt, u), ctx.Err()
}

// resources names a table by the first server of the job's ZooKeeper quorum. Without one it is the HBase of the site.
func (c *connection) resources(table string) []plugins.Resource {
	namespace := "hbase"
	if first, _, _ := strings.Cut(jobsetting.FlattenHadoopConfig(c.settings)["hbase.zookeeper.quorum"], ","); first != "" {
		namespace += "://" + strings.TrimSpace(first)
	}
	return []plugins.Resource{{Dataset: plugins.Dataset{Namespace: namespace, Name: table}}}
}

// delivery is plugins.TargetInfo.Delivery.
func (w *writer) delivery() plugins.Delivery {
	d := plugins.Delivery{Visible: plugins.VisibleAtWrite, Repeat: plugins.RepeatMerges, Ledger: "the table " + ledgerTable + " of the namespace"}
	if w.config.Truncate {
		d.Empties = plugins.EmptiesInPrepare
	} else if w.Removal().Extent != "" {
		d.Empties = plugins.EmptiesAtCommit
	}
	return d
}
