package fileformat

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Numbering names the places of the rows that a decoder reads from a file.
//
// A decoder that begins in the middle of a file counts from there. What it has skipped is counted only when a row is
// dirty, so a run without dirty rows reads no byte twice.
type Numbering struct {
	// Name is the file, with its sheet or its entry in an archive. Unit is what the numbers count, such as "line".
	Name, Unit string
	// From is the byte at which number 1 begins. The other fields are needed only if it is not 0.
	From    int64
	Reopen  func(context.Context) (io.ReadCloser, error)
	Counted *Counted
	// Count counts the units between two bytes of the file.
	Count func(ctx context.Context, file io.Reader, from, to int64) (int64, error)
}

// Counted is how far a file has been counted. A decoder keeps one, so that its next piece of that file goes on from there.
type Counted struct {
	name         string
	bytes, units int64
	// failedAt is the byte that a count could not reach; 0 if there is none.
	failedAt int64
}

// maxCountTime limits how long a dirty row delays its writer.
const maxCountTime = 20 * time.Second

// Place implements plugins.RowPlacer.
func (n *Numbering) Place(ctx context.Context, number int64) string {
	if n.From > 0 && n.countSkipped(ctx) {
		return n.place(n.Counted.units + number)
	}
	return n.uncountedPlace(number)
}

// Refuse is Batch.Refuse for a row with a number. It begins the cause with the place, and does no I/O.
func (n *Numbering) Refuse(b *plugins.Batch, e plugins.RowError, number int64, sourceBytes int) {
	e.Place = n.uncountedPlace(number)
	e.Cause = e.Place + ": " + e.Cause
	b.Refuse(e, sourceBytes)
}

func (n *Numbering) place(number int64) string {
	return fmt.Sprintf("%s, %s %d", strings.TrimPrefix(n.Name, "file://"), n.Unit, number)
}

// uncountedPlace names a row although the earlier part of its file was not counted. For "line 7 after byte 5000", a user gets
// that line with tail -c +5001 FILE | sed -n 7p.
func (n *Numbering) uncountedPlace(number int64) string {
	if n.From == 0 {
		return n.place(number)
	}
	return fmt.Sprintf("%s after byte %d", n.place(number), n.From)
}

// countSkipped brings Counted to From. A failure only makes the place less convenient, so it is no error.
func (n *Numbering) countSkipped(ctx context.Context) bool {
	c := n.Counted
	if c.name != n.Name || c.bytes > n.From {
		*c = Counted{name: n.Name}
	}
	if c.bytes == n.From {
		return true
	}
	if n.Reopen == nil || c.failedAt > 0 && c.failedAt <= n.From {
		return false
	}
	more, err := n.countFrom(ctx, c.bytes)
	if err != nil {
		c.failedAt = n.From
		return false
	}
	c.bytes = n.From
	c.units += more
	return true
}

func (n *Numbering) countFrom(ctx context.Context, from int64) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, maxCountTime)
	defer cancel()
	file, err := n.Reopen(ctx)
	if err != nil {
		return 0, err
	}
	defer file.Close() // it is only read
	return n.Count(ctx, file, from, n.From)
}
