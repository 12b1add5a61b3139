package changelog

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// An image may say that a column is unchanged. A Replayer has no table in which the value could be looked up. So a
// ChangeReader takes it from the first of these places that has it:
//
//	the earlier changes that it reads    lineage.go
//	the row in the target                oldvalues.go
//	all changes that the log still has   oldvalues.go; only for rows that would be dirty, and not in a stream

// PartialDecoder is a cdc.Decoder whose images may leave unchanged values out. Append refuses such an image.
type PartialDecoder interface {
	// Omitted says which values an image leaves out. It is quick for most images that have all.
	Omitted(layout string, image []byte) (Omission, error)
	// AppendPartial is Append, with NULL for the values that are left out.
	AppendPartial(b *plugins.Batch, layout string, image []byte) error
	// OtherKey serves a log in which a change of the key is a delete and an insert. For an image of one of them it returns
	// an image with the key of the other. That is nil for any other image.
	OtherKey(layout string, image []byte) (otherLayout string, other []byte)
}

// Omission describes the values that an image leaves out. None of them is NULL.
type Omission struct {
	// Columns has indexes into those of the decoder.
	Columns []int
	// FollowsGap says that the log has lost unread changes before the image, so that the target may have an older value.
	FollowsGap bool
}

// TargetRows finds rows of the target that are not marked as deleted.
type TargetRows interface {
	// Find passes the rows with some keys to visit, and perhaps others. Each batch has the key, and then the written
	// columns with the given indexes. All have the types that the writer gets. isWritten is false for a column that the
	// writer leaves out.
	Find(ctx context.Context, keys Values, columns []int, visit func(rows *plugins.Batch, isWritten []bool) error) error
}

// TopicPlan says how a sync from a Replayer finds unchanged values.
type TopicPlan struct {
	// Key has the indexes of the written columns that identify a row.
	Key []int `json:"key"`
	// End is the end of the changes; "" in a stream.
	End cdc.Position `json:"end,omitempty"`
	// IsExact says that the target certainly has none of the changes yet.
	IsExact bool `json:"exact,omitempty"`
	// KeepsDeleted says that deleted rows stay in the target without a mark.
	KeepsDeleted bool   `json:"keeps_deleted,omitempty"`
	MarkColumn   string `json:"mark_column,omitempty"`
}

// completer is the part of a ChangeReader that finds unchanged values.
type completer struct {
	target  TargetRows         // nil if there is none
	program *transform.Program // nil if the job has no transform
	// targetError says why the target cannot be read now.
	targetError error

	partial PartialDecoder
	// ofColumn has decoders of the key and one further column.
	ofColumn map[int]PartialDecoder

	// completions has those of the last images that leave values out, by their places.
	completions map[uint64]*completion
	values      valueFile
	// postponed has the places of the images that come again, after the whole log has been searched.
	postponed  []uint64
	isLastTry  bool
	incomplete []transform.IncompleteRow
}

// completion has what is known of the values that an image leaves out.
type completion struct {
	key     string
	omitted []int
	// values has those that were found, by the columns of the reader.
	values map[int]valuePlace
	// inTarget has the omitted columns that have not changed since the target has got the row.
	inTarget []int
	// results has what the target has for the written columns that are made from only those.
	results map[int]valuePlace
	// rank is that of the row of the target from which they are; 0 before one is found.
	rank int
}

func (c *completion) missing() []int {
	return slices.DeleteFunc(slices.Clone(c.omitted), func(column int) bool {
		_, isFound := c.values[column]
		return isFound
	})
}

var _ transform.IncompleteReader = (*ChangeReader)(nil)

// UseTarget precedes Open.
func (m *ChangeReader) UseTarget(target TargetRows) { m.target = target }

// BlockTarget lets each Open fail that would read the target, until it is called with nil.
func (m *ChangeReader) BlockTarget(why error) { m.targetError = why }

// UseProgram implements transform.IncompleteReader.
func (m *ChangeReader) UseProgram(p *transform.Program) { m.program = p }

// IncompleteRows implements transform.IncompleteReader.
func (m *ChangeReader) IncompleteRows() []transform.IncompleteRow { return m.incomplete }

// findUnchanged precedes the first row, because the writer may change the target from then on.
func (m *ChangeReader) findUnchanged(ctx context.Context) error {
	m.completions, m.postponed = nil, nil
	m.isLastTry = m.plan.Topic == nil || m.plan.Topic.End == "" || m.plan.IsReplay
	m.values.close()
	m.partial, _ = m.rows.(PartialDecoder)
	if m.partial == nil || len(m.keyColumns) == 0 {
		return nil
	}
	l, err := m.traceLineage(ctx)
	if err != nil || l == nil {
		return err
	}
	fromImages, fromTarget := m.planCompletions(l)
	if err := m.copyFromImages(ctx, fromImages); err != nil {
		return err
	}
	if err := m.copyFromTarget(ctx, fromTarget); err != nil || m.loaded == nil || m.values.size <= mostStreamedBytes {
		return err
	}
	return errors.New("its unchanged values are too large for one batch")
}

// mostStreamedBytes limits the unchanged values in a batch of a stream, which has all its rows in memory.
const mostStreamedBytes = 64 << 20

// appendCompleted adds the row of an image that leaves values out, or refuses or postpones it.
func (m *ChangeReader) appendCompleted(b *plugins.Batch, i image, c *completion) error {
	missing := c.missing()
	results, err := m.knownResults(c, missing)
	if err != nil {
		return err
	}
	var reject func() *plugins.RowError
	if results == nil {
		if reject, err = m.rejectionOf(i); err != nil {
			return err
		}
	}
	if results == nil && m.program == nil {
		if refusal := reject(); refusal != nil {
			b.Refuse(*refusal, len(i.data))
		}
		return nil
	}
	row := b.Rows
	if err := m.partial.AppendPartial(b, i.layout, i.data); err != nil || b.Rows == row {
		return err
	}
	for column, place := range c.values {
		b.Columns[column].Truncate(row)
		if err := m.values.appendTo(&b.Columns[column], place); err != nil {
			return err
		}
		b.BytesRead += int64(max(place.length, 0))
	}
	if len(missing) > 0 && m.program != nil {
		m.incomplete = append(m.incomplete, transform.IncompleteRow{Row: row, Results: results, IsFilterUnknown: m.filtersBy(missing), Reject: reject})
	}
	return nil
}

func (m *ChangeReader) filtersBy(columns []int) bool {
	return m.program != nil && slices.ContainsFunc(m.program.Filters(), func(column int) bool { return slices.Contains(columns, column) })
}

// knownResults returns transform.IncompleteRow.Results.
func (m *ChangeReader) knownResults(c *completion, missing []int) (map[int]*plugins.Vector, error) {
	if m.filtersBy(missing) {
		return nil, nil
	}
	results := map[int]*plugins.Vector{}
	for n, column := range m.written() {
		if !slices.ContainsFunc(m.originsOf(n), func(o transform.Origin) bool { return slices.Contains(missing, o.Source) }) {
			continue
		}
		place, isKnown := c.results[n]
		if !isKnown {
			return nil, nil
		}
		results[n] = new(plugins.Vector)
		results[n].Reset(column.Kind)
		if err := m.values.appendTo(results[n], place); err != nil {
			return nil, err
		}
	}
	return results, nil
}

// written returns the columns that the writer gets.
func (m *ChangeReader) written() []plugins.Column {
	if m.program == nil {
		return m.columns
	}
	return m.program.Columns
}

func (m *ChangeReader) originsOf(written int) []transform.Origin {
	if m.program == nil {
		return []transform.Origin{{Source: written}}
	}
	return m.program.Origins(written)
}

// rejectionOf returns transform.IncompleteRow.Reject.
func (m *ChangeReader) rejectionOf(i image) (func() *plugins.RowError, error) {
	if !m.isLastTry {
		return func() *plugins.RowError {
			m.postponed = append(m.postponed, i.place)
			return nil
		}, nil
	}
	alone := plugins.NewBatch(m.columns)
	err := m.rows.Append(alone, i.layout, i.data)
	return func() *plugins.RowError {
		m.isRefused[i.place] = true
		return &alone.Refused[0]
	}, err
}

// retryPostponed follows the last image. It lets the postponed ones come again.
func (m *ChangeReader) retryPostponed(ctx context.Context) error {
	again := &imageCursor{Cursor: m.spool.Read(m.plan.Extent), only: make(BitSet, m.plan.Changes/32+1)}
	wanted := map[string]*completion{}
	for _, place := range m.postponed {
		again.only.Add(place)
		wanted[m.completions[place].key] = m.completions[place]
	}
	m.closeImages()
	m.images, m.postponed, m.isLastTry = again, nil, true
	return m.copyFromLog(ctx, wanted)
}
