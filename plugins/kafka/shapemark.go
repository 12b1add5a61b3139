package kafka

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/plugins"
)

// A topic has no catalog: only its records show a new column. A run takes the columns of the newest record, after it has
// fixed its end. A stream is planned before its records are written. So the layout of a streamed change begins with a mark
// of its record's shape, and the decoder refuses a shape that is not that of its plan. The table then gets an ordinary run.

// A marked layout is markPrefix, the mark, a blank, and the layout of the image.
const markPrefix = "shape "

func (s *shape) mark() string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(jsonOf(s)))) }

// shapeMarker marks the changes of one parser.
type shapeMarker struct {
	isAvro bool
	// mark is "" until a record has shown a shape.
	mark string
	// frame is the beginning of the last value of Avro, with the id of its schema.
	frame [frameBytes]byte
	// marked has the marked form of each layout.
	marked map[string]string
}

// note follows the parsing of a record.
func (m *shapeMarker) note(format changeFormat, record *kgo.Record) {
	switch {
	case m.isAvro && isFramed(record.Value) && (m.mark == "" || [frameBytes]byte(record.Value) != m.frame):
		m.frame = [frameBytes]byte(record.Value)
		m.mark, m.marked = fmt.Sprintf("%x", m.frame), map[string]string{}
	case format != nil && format.mayHaveNewShape():
		if s := format.shapeOf(record); s != nil {
			m.mark, m.marked = s.mark(), map[string]string{}
		}
	}
}

func (m *shapeMarker) markedLayout(layout string) string {
	if m.mark == "" {
		return layout
	}
	if m.marked[layout] == "" {
		m.marked[layout] = markPrefix + m.mark + " " + layout
	}
	return m.marked[layout]
}

var errNewShape = errors.New("its records have other columns or another key")

// unmarked returns the layout of an image. It fails unless the mark fits the plan.
func (d *imageDecoder) unmarked(layout string) (string, error) {
	rest, isMarked := strings.CutPrefix(layout, markPrefix)
	if !isMarked {
		return layout, nil
	}
	mark, layout, _ := strings.Cut(rest, " ")
	if !d.isPlanned[mark] {
		if err := d.source.requireShape(d.ctx, mark); err != nil {
			return "", err
		}
		d.isPlanned[mark] = true
	}
	return layout, nil
}

// requireShape compares a mark with the plan. A schema of Avro fits as long as all schemas together give the planned columns.
func (r *changesReader) requireShape(ctx context.Context, mark string) error {
	if r.topic.config.Changes != changesByKey {
		if mark != r.shape.mark() {
			return errNewShape
		}
		return nil
	}
	now, err := r.Describe(ctx)
	isSame := func(a, b plugins.Column) bool {
		return a.Name == b.Name && a.Kind == b.Kind && a.Precision == b.Precision && a.Scale == b.Scale && (b.Nullable || !a.Nullable)
	}
	if err == nil && !slices.EqualFunc(now, r.topic.setup.Columns, isSame) {
		return errNewShape
	}
	return err
}
