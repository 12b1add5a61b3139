package elasticsearch

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// requestBytes is the size at which a bulk request takes no further document.
const requestBytes = 5 << 20

// writer writes rows as documents. The ApplicationMaster uses one to prepare and commit.
type writer struct {
	// comparesOnly says that the writer serves an audit.
	comparesOnly bool
	config       *WriterConfig
	// jobIndex is the name in the job. It differs from config.Index only if the run builds a new index behind this alias.
	jobIndex      string
	switchesAlias bool
	// unreadable says why the rows of the run cannot be read back; "" if they can.
	unreadable        string
	lacksUnsignedType bool
	// choseUnsignedType says that weft has asked for that type on its own.
	choseUnsignedType bool
	setup             plugins.Setup
	client            *client
	// secondClient is for the second request of a batch.
	secondClient *client
	original     original
	sync         plugins.SyncRun
	syncKey      []int // the columns that make the key of a row, as Map has found them
	// changesShards says that documents from different shards of the source may meet in one shard. Map sets it.
	changesShards bool
	// lists names the fields that get arrays as lists.
	lists   []string
	changes plugins.SchemaChanges
	// numbersDocuments says that weft gives the documents their ids; see ownids.go.
	numbersDocuments bool

	attempt   plugins.Attempt
	index     *index   // as Open found it
	unwritten []string // the other indices behind the alias of an upsert or a delete
	converter *plugins.BatchConverter
	encoder   *encoder
	numbering *numbering // nil unless the attempt numbers its documents
	sender    sender
	refused   plugins.Refusals
	spare     []plugins.Vector // take the settled JSON columns
	unitBytes int64
}

var _ interface {
	plugins.Mapper
	plugins.Checker
	plugins.Committer
	plugins.TargetRecorder
	plugins.RunRereader
} = (*writer)(nil)

func newWriter(config *WriterConfig, setup plugins.Setup) *writer {
	w := &writer{config: config, setup: setup, client: newClient(&config.Connection, setup), secondClient: newClient(&config.Connection, setup)}
	w.jobIndex = config.Index
	w.useSurvey()
	w.useNewIndex()
	w.useSourceKey()
	return w
}

// Open implements plugins.Writer.
func (w *writer) Open(ctx context.Context, a plugins.Attempt) (_ *plugins.Manifest, err error) {
	w.attempt, w.unitBytes, w.spare = a, 0, make([]plugins.Vector, len(a.Target))
	if w.config.name.dated() {
		w.index, err = w.expectedIndex(ctx)
	} else {
		w.index, err = w.preparedIndex(ctx)
	}
	if err != nil {
		return nil, err
	}
	if w.unwritten, err = w.findUnwritten(ctx); err != nil {
		return nil, err
	}
	if w.converter, err = plugins.NewBatchConverter(a.Columns, a.Target, w.setup.Zone); err != nil {
		return nil, err
	}
	if w.config.dialect != plugins.DialectNative {
		w.converter.BlankIsNull()
	}
	if err := w.beginNumbering(ctx); err != nil {
		return nil, err
	}
	path, isNumbered := w.bulkPath(w.index), w.numbering != nil
	w.sender = sender{first: bulk{client: w.client, config: w.config, path: path, isNumbered: isNumbered, window: w.config.BatchSize},
		second: bulk{client: w.secondClient, config: w.config, path: path, isNumbered: isNumbered}}
	w.encoder, err = newEncoder(w, a, w.index)
	return nil, err
}

// Write implements plugins.Writer.
func (w *writer) Write(ctx context.Context, b *plugins.Batch) error {
	w.refused.Reset(b.Rows)
	w.converter.Convert(b, &w.refused)
	for i := range b.Columns {
		if b.Columns[i].Kind == plugins.KindJSON {
			settleJSON(&w.spare[i], &b.Columns[i])
			b.Columns[i], w.spare[i] = w.spare[i], b.Columns[i]
		}
	}
	if w.config.syncs() {
		w.addRetypeHints()
		return w.syncBatch(ctx, b)
	}
	if w.replacesValues() {
		return w.updateBatch(ctx, b)
	}
	if w.config.Replace {
		w.addRetypeHints()
	}
	w.sender.begin(b.Rows)
	var lines []byte
	for row := range b.Rows {
		if !w.refused.Has(row) {
			if lines = w.encoder.appendRow(lines[:0], b, row); len(lines) > 0 {
				w.sender.add(row, w.encoder.idHash, lines)
			}
		}
		if w.sender.bytes() >= requestBytes || row == b.Rows-1 {
			if err := w.flush(ctx); err != nil {
				return err
			}
		}
	}
	return w.refused.Err()
}

func (w *writer) flush(ctx context.Context) error {
	for name, exists := range w.encoder.indices {
		if !exists && w.config.creates() {
			if err := w.ensureIndex(ctx, name, w.encoder.layout, nil); err != nil {
				return err
			}
			w.encoder.indices[name] = true
		}
	}
	if err := w.confirmLoad(ctx); err != nil {
		return err
	}
	for _, b := range []*bulk{&w.sender.first, &w.sender.second} {
		if err := w.refuseUnreachable(ctx, b); err != nil {
			return err
		}
	}
	w.unitBytes += int64(w.sender.bytes())
	return w.sender.flush(ctx, &w.refused)
}

// Seal implements plugins.Writer. The server has confirmed all documents already.
func (w *writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	u.Counters.BytesWritten, w.unitBytes = w.unitBytes, 0
	m := plugins.ManifestOf(w.attempt, u)
	if w.index.name == w.config.Index && !w.config.syncs() { // an alias or data stream may change its index
		m.Store = w.index.uuid()
	}
	if w.numbering != nil {
		*w.numbering = w.numberingOf(u.Sequence + 1)
	}
	return m, ctx.Err()
}

// Close implements plugins.Writer.
func (w *writer) Close() error {
	w.client.close()
	w.secondClient.close()
	return nil
}

func (w *writer) hasIDs() bool {
	if len(w.config.IDColumn)+len(w.config.Column) == 0 {
		return slices.ContainsFunc(w.setup.Columns, func(c plugins.Column) bool { return c.Name == metaID })
	}
	return len(w.config.IDColumn) > 0 || slices.ContainsFunc(w.config.Column, func(c Column) bool { return c.role() == metaID })
}

// Guarantee is plugins.TargetInfo.Guarantee.
func (w *writer) Guarantee() (plugins.Guarantee, string) {
	switch {
	case !w.hasIDs() && !w.config.syncs() && !w.numbersDocuments:
		return plugins.AtLeastOnce, "the server chooses the document ids, so rows that are sent again after a fault are there twice; idColumn prevents this"
	case w.config.DataStream:
		return plugins.AtLeastOnce, "rows that are sent again after a fault are there twice if the data stream rolls over in between"
	case w.numbersDocuments:
		return plugins.AtLeastOnce, "the documents of an interrupted attempt are there twice until the commit deletes them; idColumn prevents this"
	}
	return plugins.EffectivelyOnce, "document ids come from the rows, so a row that is sent again meets its own document"
}

// delivery is plugins.TargetInfo.Delivery. After a data stream has rolled over, it no longer knows its earlier ids.
func (w *writer) delivery() plugins.Delivery {
	d := plugins.Delivery{Visible: plugins.VisibleAtWrite, Repeat: plugins.RepeatMerges, ChecksKeys: true, Ledger: "the index " + ledgerIndex}
	switch {
	case !w.hasIDs() && !w.config.syncs(), w.config.DataStream:
		d.Repeat = plugins.RepeatDoubles
	case w.config.WriteMode == modeCreate:
		d.Repeat = plugins.RepeatSkips
	}
	switch {
	case w.switchesAlias:
		d.Visible = plugins.VisibleAtCommit
		d.Empties = plugins.EmptiesAtCommit
		d.IsAtomic = true
	case w.config.Cleanup, w.config.Replace:
		d.Empties = plugins.EmptiesInPrepare
	case w.Removal().Extent == plugins.RemovesAll:
		d.Empties = plugins.EmptiesAtCommit
	}
	return d
}

// IrreversibleRows is plugins.TargetInfo.IrreversibleRows.
func (w *writer) IrreversibleRows() string {
	if w.delivery().WritesByKey() || w.config.Cleanup || w.config.Replace {
		return ""
	}
	return "the documents that were written to " + w.config.Index
}

// TargetInfo implements plugins.TargetDescriber.
func (w *writer) TargetInfo() plugins.TargetInfo {
	target := plugins.Target{Name: w.jobIndex}
	for _, node := range w.config.nodes {
		target.Servers = append(target.Servers, node.Host)
	}
	return plugins.TargetInfo{Target: target, Resources: func() []plugins.Resource { return w.config.resources(w.jobIndex) },
		Guarantee: w.Guarantee, Delivery: w.delivery(), IrreversibleRows: w.IrreversibleRows(),
		Removal: w.Removal(), CountRemoved: w.CountRemoved, DeletedStore: w.DeletedStore,
		FindRows: w.FindRows, HadRows: w.HadRows, Audit: w.Audit, Sync: w.syncInfo(), RestoreSettings: w.RestoreSettings,
		SchemaChanges: w.changes, Losses: w.losses()}
}
