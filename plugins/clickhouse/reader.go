package clickhouse

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// reader streams one query for each split. Sorting keys are not unique, so a split has no positions.
type reader struct {
	client
	config *ReaderConfig
	setup  plugins.Setup

	types   []*valueType
	answer  *tailReader
	cancel  context.CancelFunc
	decoder decoder
	// increment is nil until an incremental job has asked for its range.
	increment *increment
}

// endOfRow is the last column of each query. The server reports a late error as text amid the rows, after the status 200.
// No text has these bytes, so it is never taken for a row.
const endOfRow = 0xFEFDFCFB

func newReader(config *ReaderConfig, setup plugins.Setup) *reader {
	return &reader{client: client{Connection: &config.Connection}, config: config, setup: setup}
}

// tailReader keeps the last bytes of an answer.
type tailReader struct {
	io.ReadCloser
	tail []byte
}

func (t *tailReader) Read(p []byte) (int, error) {
	const tailBytes = 16 << 10
	n, err := t.ReadCloser.Read(p)
	t.tail = append(slices.Delete(t.tail, 0, max(0, len(t.tail)-tailBytes)), p[max(0, n-tailBytes):n]...)
	return n, err
}

// Open implements plugins.Reader.
func (r *reader) Open(ctx context.Context, split plugins.Split, _ plugins.Position) error {
	r.endQuery()
	var p part
	if err := json.Unmarshal(split.Data, &p); err != nil {
		return fmt.Errorf("open %s: %w", split, err)
	}
	current, err := r.describe(ctx, r.from())
	if err != nil {
		return err
	}
	for _, c := range r.setup.Columns {
		if at := indexOf(current, c.Name); at >= 0 && c.SourceType == droppedType {
			current[at].typeName = droppedType
		}
	}
	if r.types, err = r.plannedTypes(r.setup.Columns, current); err != nil {
		return err
	}
	settings := r.jsonReadSettings(r.types)
	if p.AllFinal {
		settings.Set("final", "1")
	}
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, cancel)()
	r.cancel = cancel
	body, err := r.post(lasting, []byte(r.statement(p)+" FORMAT RowBinary"), settings)
	if err != nil {
		return err
	}
	r.answer = &tailReader{ReadCloser: body}
	r.decoder = decoder{in: bufio.NewReaderSize(r.answer, 256<<10), maxBytes: r.setup.MaxRowBytes}
	return nil
}

// Read implements plugins.Reader.
func (r *reader) Read(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, r.cancel)()
	for d := &r.decoder; !b.Full(); {
		if _, d.err = d.in.Peek(1); d.err == io.EOF {
			break
		}
		if !r.readRow(b) {
			return cmp.Or(context.Cause(ctx), r.brokenAnswer())
		}
	}
	if b.RowsRead() == 0 {
		return io.EOF
	}
	return nil
}

func (r *reader) readRow(b *plugins.Batch) (isRow bool) {
	d := &r.decoder
	var refusal *plugins.RowError
	d.bytes = 0
	for i, t := range r.types {
		if d.value(&b.Columns[i], t); d.misfit != nil {
			refusal, d.misfit = &plugins.RowError{Column: t.Name, Code: plugins.RowConversion, Cause: d.misfit.Error()}, nil
		}
	}
	if d.bytes > d.maxBytes {
		refusal = &plugins.RowError{Code: plugins.RowTooLarge, Cause: fmt.Sprintf("the row has %d bytes; maxRowBytes is %d", d.bytes, d.maxBytes)}
	}
	if binary.LittleEndian.Uint32(d.next(4)) != endOfRow {
		return false
	}
	if refusal == nil {
		b.EndRow(d.bytes)
	} else {
		refusal.Raw = plugins.RawOf(r.setup.Columns, b.Columns, b.Rows)
		b.Refuse(*refusal, d.bytes)
	}
	return true
}

func (r *reader) brokenAnswer() error {
	_, _ = io.CopyN(io.Discard, r.answer, 1<<20) // only the rest of the server's message is wanted
	if exceptionText().Match(r.answer.tail) {
		return r.exception(string(r.answer.tail))
	}
	return r.unreachable(fmt.Errorf("the answer is broken: %v", cmp.Or(r.decoder.err, errors.New("a row has other types"))))
}

func (r *reader) endQuery() {
	if r.cancel != nil {
		r.cancel()
	}
	if r.answer != nil {
		_ = r.answer.Close() // nothing was written
	}
}

// Close implements plugins.Reader.
func (r *reader) Close() error {
	r.endQuery()
	return r.client.Close()
}
