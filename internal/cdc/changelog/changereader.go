package changelog

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// ChangePlan says which changes a sync by log applies to one table.
type ChangePlan struct {
	Extent
	// Key has the indexes of the reader's columns that become the key of the target, in its order. It is empty for
	// a table without a key, whose changes outside of a stream must all be inserts.
	Key []int `json:"key"`
	// Shard counts from 1 if a stream reads one of several merged tables.
	Shard int `json:"-"`
	// IsReplay says that the changes are all that a Replayer has. They need no position.
	IsReplay bool `json:"replay,omitempty"`
	// LooksUpRows says that only the keys come from the log, because the schema has changed between the changes. A logged
	// value may then belong to an earlier column with the same name.
	LooksUpRows bool `json:"looks_up_rows,omitempty"`
	// Topic is nil unless the source is a Replayer. A stored plan may lack it even then.
	Topic *TopicPlan `json:"topic,omitempty"`
}

// ChangeReader is the reader of a sync by log. It delivers the last state of each changed row that still exists. The commit
// deletes the other rows of ChangedKeys, so a row that a filter drops is deleted too.
//
// It looks a row up in the source if the log lacks a value, if the reader has a condition, or after a schema change. The row
// may be newer than the log range then, but the next log range has that change too.
type ChangeReader struct {
	inner   plugins.Reader
	source  cdc.Source
	spool   Spool
	plan    ChangePlan
	columns []plugins.Column
	// isReplayer says that no comparison can take the place of a change with an unreadable key. That is a dirty row then.
	isReplayer bool

	keyColumns   []plugins.Column
	inRow, inKey rowkey.Key // the key in a batch of columns, and in one of keyColumns
	rows, keys   cdc.Decoder
	key, found   *plugins.Batch
	text         []byte
	images       imageSource
	wanted       map[string]bool // the keys that are looked up next
	isLookingUp  bool
	// deletedKeys counts the wanted keys that are known to be gone at the end of the log range.
	deletedKeys int
	snapshot    *RecordedSnapshot // nil unless the run needs it
	// isRefused has the places of the images of a Replayer that were dirty.
	isRefused map[uint64]bool

	// Set by Load and its like.
	loaded        *imageList
	loadedChanges []cdc.Change
	existed       []bool
	beforeLookUp  func(context.Context) error

	completer
}

// imageSource delivers images until io.EOF.
type imageSource interface {
	next(ctx context.Context) (image, error)
	Close() error
}

// keysPerLookUp is the number of rows that one query asks for.
const keysPerLookUp = 500

// NewChangeReader wraps the reader of a table, which delivers these columns. It does no I/O.
func NewChangeReader(inner plugins.Reader, spool Spool, plan ChangePlan, columns []plugins.Column) (plugins.Reader, error) {
	source, ok := plugins.As[cdc.Source](inner)
	if !ok {
		return nil, errors.Join(errors.New("the plan reads a log, but the reader has none"), inner.Close())
	}
	if plan.Shard > 0 {
		source.(Sharded).ReadShard(plan.Shard - 1) // no other source has several
	}
	m := newChangeReader(source, spool, plan, columns)
	m.inner = inner
	return m, nil
}

func newChangeReader(source cdc.Source, spool Spool, plan ChangePlan, columns []plugins.Column) *ChangeReader {
	m := &ChangeReader{source: source, spool: spool, plan: plan, columns: columns, found: plugins.NewBatch(columns)}
	for n, i := range plan.Key {
		m.keyColumns = append(m.keyColumns, columns[i])
		m.inRow = append(m.inRow, rowkey.KeyColumn{Index: i, Scale: columns[i].Scale})
		m.inKey = append(m.inKey, rowkey.KeyColumn{Index: n, Scale: columns[i].Scale})
	}
	m.key = plugins.NewBatch(m.keyColumns)
	_, m.isReplayer = source.(Replayer)
	return m
}

// Unwrap returns the reader of the table; see plugins.As.
func (m *ChangeReader) Unwrap() plugins.Reader { return m.inner }

// RecordSnapshots stores ExactSnapshot, until the reader looks up a row that may have changed after the log range.
func (m *ChangeReader) RecordSnapshots(into *RecordedSnapshot) {
	m.snapshot = into
	into.Store(ExactSnapshot)
}

// Splits implements plugins.Splitter. The split has no positions, so it is never divided.
func (m *ChangeReader) Splits(context.Context, int) ([]plugins.Split, error) {
	if m.plan.Changes == 0 {
		return nil, nil
	}
	return []plugins.Split{{Label: "the changes in the log", Rows: m.plan.Changes, Data: []byte("{}")}}, nil
}

// Open implements plugins.Reader.
func (m *ChangeReader) Open(ctx context.Context, _ plugins.Split, _ plugins.Position) (err error) {
	m.wanted, m.deletedKeys, m.isLookingUp, m.isRefused = map[string]bool{}, 0, false, map[uint64]bool{}
	if m.loaded != nil {
		m.images = m.loaded
		if err := m.openDecoders(ctx); err != nil {
			return err
		}
		return m.findUnchanged(ctx)
	}
	if m.rows, err = m.source.NewDecoder(ctx, m.columns); err != nil {
		return err
	}
	if m.plan.IsAppend() {
		m.closeImages()
		m.images = &imageCursor{Cursor: m.spool.Read(m.plan.Extent)}
		return nil
	}
	if err := m.openImages(ctx); err != nil {
		return err
	}
	return m.findUnchanged(ctx)
}

// openDecoders makes those that are missing.
func (m *ChangeReader) openDecoders(ctx context.Context) (err error) {
	if m.rows == nil {
		m.rows, err = m.source.NewDecoder(ctx, m.columns)
	}
	if m.keys == nil && len(m.keyColumns) > 0 && err == nil {
		err = m.openKeyDecoder(ctx)
	}
	return err
}

func (m *ChangeReader) openKeyDecoder(ctx context.Context) error {
	decoder, err := m.source.NewDecoder(ctx, m.keyColumns)
	if err == nil {
		m.keys = keyDecoder{decoder}
	}
	return err
}

func (m *ChangeReader) openImages(ctx context.Context) (err error) {
	m.closeImages()
	if err := m.openKeyDecoder(ctx); err != nil {
		return err
	}
	newest, err := m.newestImages(ctx)
	if err == nil {
		m.images = newest
	}
	return err
}

func (m *ChangeReader) closeImages() {
	if m.images != nil {
		_ = m.images.Close() // it has only read
	}
	m.images = nil
}

// keyOf returns the key of an image, which is valid until the next call; nil if the reader refuses it.
func (m *ChangeReader) keyOf(i image) ([]byte, error) {
	m.key.Reset(m.keyColumns)
	if err := m.keys.Append(m.key, i.layout, i.data); err != nil {
		return nil, fmt.Errorf("read a key from the log: %w", err)
	} else if m.key.Rows == 0 {
		return nil, nil
	}
	m.text = m.inKey.Append(m.text[:0], m.key, 0)
	return m.text, nil
}

// CheckKeys returns an error that wraps ErrIncomplete if a key cannot be read from the log. All whole numbers can, if the
// first one can.
func (m *ChangeReader) CheckKeys(ctx context.Context) (err error) {
	if m.plan.Changes == 0 || m.isReplayer {
		return nil
	}
	if err := m.openKeyDecoder(ctx); err != nil {
		return err
	}
	all := &imageCursor{Cursor: m.spool.Read(m.plan.Extent)}
	defer all.Close()
	isNumber := !slices.ContainsFunc(m.keyColumns, func(c plugins.Column) bool { return c.Kind != plugins.KindInt64 })
	for {
		i, err := all.next(ctx)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if key, err := m.keyOf(i); err != nil || isNumber {
			return err
		} else if key == nil {
			return cdc.ErrIncomplete
		}
	}
}

// Read implements plugins.Reader. A batch has only decoded rows, or only rows that were looked up.
func (m *ChangeReader) Read(ctx context.Context, b *plugins.Batch) error {
	if m.images == nil {
		return errors.New("read: no split is open")
	}
	m.incomplete = m.incomplete[:0]
	if m.isLookingUp {
		return m.lookUp(ctx, b)
	}
	for !b.Full() && len(m.wanted) < keysPerLookUp {
		i, err := m.images.next(ctx)
		if err == io.EOF {
			break
		}
		if err == nil && i.isAfter() {
			refused := len(b.Refused)
			if err = m.decode(b, i); m.isReplayer && len(b.Refused) > refused {
				m.isRefused[i.place] = true
			}
		} else if err == nil && m.isReplayer {
			err = m.refuseUnreadableKey(b, i)
		}
		if err != nil {
			return err
		}
	}
	switch {
	case b.RowsRead() > 0:
		return nil
	case len(m.postponed) > 0:
		if err := m.retryPostponed(ctx); err != nil {
			return err
		}
		return m.Read(ctx, b)
	case len(m.wanted) == 0:
		return io.EOF
	}
	m.isLookingUp = true
	if m.snapshot != nil && len(m.wanted) > m.deletedKeys {
		m.snapshot.Store("")
	}
	if m.beforeLookUp != nil {
		if err := m.beforeLookUp(ctx); err != nil {
			return err
		}
	}
	if err := openKeys(ctx, m.source, m.keyColumns, slices.Sorted(maps.Keys(m.wanted))); err != nil {
		return err
	}
	b.Reset(m.columns)
	return m.lookUp(ctx, b)
}

// decode adds the row of an image to b, or its key to those that are looked up.
func (m *ChangeReader) decode(b *plugins.Batch, i image) error {
	if c := m.completions[i.place]; c != nil {
		return m.appendCompleted(b, i, c)
	}
	if i.layout == deletedKeyLayout {
		m.deletedKeys++
	}
	if !m.plan.LooksUpRows && !SelectsInSQL(m.source) && !isCascadedKey(i.layout) {
		if err := m.rows.Append(b, i.layout, i.data); !errors.Is(err, cdc.ErrIncomplete) || len(m.keyColumns) == 0 {
			return err
		}
	}
	key, err := m.keyOf(i)
	switch {
	case err != nil:
		return err
	case key == nil:
		b.Refuse(m.key.Refused[0], len(i.data))
	default:
		m.wanted[string(key)] = true
	}
	return nil
}

func (m *ChangeReader) refuseUnreadableKey(b *plugins.Batch, i image) error {
	key, err := m.keyOf(i)
	if key == nil && err == nil {
		b.Refuse(m.key.Refused[0], len(i.data))
	}
	return err
}

// lookUp reads a batch of the wanted rows. It drops the rows whose keys only the server takes for equal.
func (m *ChangeReader) lookUp(ctx context.Context, b *plugins.Batch) error {
	found := m.found
	found.Reset(m.columns)
	found.MaxRows, found.MaxBytes = b.MaxRows, b.MaxBytes
	if err := m.inner.Read(ctx, found); err == io.EOF {
		m.isLookingUp, m.deletedKeys = false, 0
		clear(m.wanted)
		return nil
	} else if err != nil {
		return err
	}
	UseForms(b, found)
	for row := range found.Rows {
		if m.text = m.inRow.Append(m.text[:0], found, row); !m.wanted[string(m.text)] {
			continue
		}
		AppendRow(b, found, row)
	}
	for _, refused := range found.Refused {
		b.Refuse(refused, 0)
	}
	b.BytesRead = found.BytesRead
	b.Adjusted.Append(&found.Adjusted, 0)
	return nil
}

// ChangedKeys passes the key of each changed row to visit, once. It leaves out the dirty rows that Read has met in a Replayer.
func (m *ChangeReader) ChangedKeys(ctx context.Context, visit func(keys *plugins.Batch) error) error {
	if m.plan.Changes == 0 || m.plan.IsAppend() {
		return nil
	}
	if err := m.openImages(ctx); err != nil {
		return err
	}
	for keys := plugins.NewBatch(m.keyColumns); ; {
		i, err := m.images.next(ctx)
		if err == io.EOF {
			return visit(keys)
		}
		if err == nil && !m.isRefused[i.place] {
			err = m.keys.Append(keys, i.layout, i.data)
		}
		if err == nil && keys.Full() {
			err = visit(keys)
			keys.Reset(m.keyColumns)
		}
		if err != nil {
			return err
		}
	}
}

// Close implements plugins.Reader.
func (m *ChangeReader) Close() error {
	m.closeImages()
	m.values.close()
	return m.inner.Close()
}
