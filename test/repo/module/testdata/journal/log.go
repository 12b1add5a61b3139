package journal

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var _ cdc.Source = (*reader)(nil)

func (r *reader) LoggedTable() (cdc.Table, string) {
	return cdc.Table{Server: r.File, Name: r.Table}, ""
}

func (r *reader) Selection() string { return r.Table }

func (r *reader) OpenLog(context.Context, string) (cdc.Log, error) {
	return &changeLog{file: r.File}, nil
}

func (r *reader) NewDecoder(_ context.Context, columns []plugins.Column) (cdc.Decoder, error) {
	return decoder(columns), nil
}

// decoder reads some columns from an image, which is a line of the file.
type decoder []plugins.Column

func (d decoder) Append(b *plugins.Batch, _ string, image []byte) error {
	var e entry
	if err := json.Unmarshal(image, &e); err != nil {
		return err
	}
	for i, c := range d {
		if c.Name == "id" {
			b.Columns[i].AppendInt(e.ID)
		} else {
			b.Columns[i].AppendString(e.Value)
		}
	}
	b.EndRow(len(image))
	return nil
}

// changeLog has positions like "5f0c1e22 4096": the id of the file, and an offset in it.
type changeLog struct {
	cdc.Defaults
	file string
	// id and end are the last result of End.
	id  string
	end int64
}

func position(id string, offset int64) cdc.Position { return cdc.Position(fmt.Sprint(id, " ", offset)) }

// parse returns no id for the position of another system.
func parse(p cdc.Position) (id string, offset int64) {
	if _, err := fmt.Sscan(string(p), &id, &offset); err != nil {
		return "", 0
	}
	return id, offset
}

// Inspect has nothing to say, because the columns never change.
func (l *changeLog) Inspect(_ context.Context, tables []cdc.Table) ([]cdc.TableState, error) {
	return make([]cdc.TableState, len(tables)), nil
}

// End finds the last commit. The application may be writing the next transaction.
func (l *changeLog) End(context.Context) (cdc.Position, error) {
	id, err := idOf(l.file)
	if err != nil {
		return "", err
	} else if id != l.id {
		l.id, l.end = id, 0
	}
	err = eachEntry(l.file, id, l.end, 1<<62, func(e entry, _ []byte, next int64) error {
		if e.IsCommit {
			l.end = next
		}
		return nil
	})
	return position(id, l.end), err
}

func (l *changeLog) OffsetOf(p, end cdc.Position) (cdc.Offset, bool) {
	id, offset := parse(p)
	current, _ := parse(end)
	return cdc.Offset(offset), id == current
}

// AwaitVisible has nothing to do, because the reader reads the same file.
func (l *changeLog) AwaitVisible(context.Context, cdc.Position) error { return nil }

func (l *changeLog) Read(ctx context.Context, r cdc.Request, sink cdc.Sink) error {
	id, end := parse(r.End)
	var starts []int64
	for _, t := range r.Tables {
		fromID, from := parse(t.From)
		if fromID != id || from > end {
			return &cdc.LostError{Why: "the file was replaced"}
		}
		starts = append(starts, from)
	}
	pass := func(e entry, line []byte, next int64) error {
		table := slices.IndexFunc(r.Tables, func(t cdc.TableRequest) bool { return t.Name == e.Table })
		if table >= 0 && next > starts[table] {
			c := cdc.Change{Op: cdc.Update, Committed: e.At, After: line}
			if e.IsDeleted {
				c.Op, c.Before, c.After = cdc.Delete, line, nil
			}
			if err := sink.Add(table, &c); err != nil {
				return err
			}
		}
		if !e.IsCommit {
			return nil
		}
		return sink.Commit(cdc.Offset(next), func() cdc.Position { return position(id, next) })
	}
	for at := slices.Min(starts); ; at, end = end, l.end {
		if err := eachEntry(l.file, id, at, end, pass); err != nil || r.Until != "" {
			return err
		}
		select {
		case <-time.After(r.Interval):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		if _, err := l.End(ctx); err != nil {
			return err
		}
	}
}
