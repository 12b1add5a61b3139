package textfile

import (
	"context"
	"errors"
	"io"
)

// A piece of a CSV file owns the rows that begin after its start. A line end there may be inside quotes, so the reader goes
// back to a line of which it can prove that it begins a row, and parses from there.
//
// The proof is by contradiction. A broken row takes only its first line, so a line that begins no row is inside a quoted
// value of a good row. That value ends at the next quote that is not doubled. The line begins a row if there is no such
// quote within the size of the largest row, or if no delimiter or line end follows it.

// firstLookBack is how far before a piece the search for a proof begins. It grows with each failure.
const firstLookBack = 16 << 10

// CanBeCut reports whether pieces of the text can be read on their own. An escaped line end would defeat the proof.
func (t *Text) CanBeCut(f Format) bool { return t.canSeek() && f.Backslash == 0 }

// seekRowAfter goes from the first row of the file to the first one that begins after an offset.
func (d *BatchDecoder) seekRowAfter(ctx context.Context, offset int64) error {
	if !d.text.CanBeCut(d.rows.format) {
		return errors.New("a piece of this file cannot be read on its own")
	}
	first := d.rows.Offset()
	from := first
	for back := min(firstLookBack, int64(d.rows.limit)); offset-back > first && from == first; back *= 8 {
		if err := d.seek(offset - back); err != nil {
			return err
		}
		proven, err := d.rows.provenRowStart(ctx, offset)
		if err != nil {
			return err
		}
		from = max(first, proven)
	}
	if err := d.seek(from); err != nil {
		return err
	}
	if err := d.dropRowsBefore(ctx, offset+1); err != io.EOF {
		return err
	}
	return nil
}

// provenRowStart returns the offset of a row that begins in one of the next lines, and not after last; 0 if it finds no proof.
func (d *Decoder) provenRowStart(ctx context.Context, last int64) (int64, error) {
	for {
		err := d.Skip()
		line := d.Offset()
		if err == io.EOF || err == nil && line > last {
			return 0, nil
		} else if err != nil || d.format.Quote == 0 {
			return line, err
		}
		if mayBe, err := d.mayBeInQuotes(ctx); !mayBe || err != nil {
			return line, err
		}
	}
}

// mayBeInQuotes reports whether the text that follows can be the rest of a quoted value. It reads past the closing quote.
func (d *Decoder) mayBeInQuotes(ctx context.Context) (bool, error) {
	for last := d.Offset() + int64(d.limit+len("\r\n")); d.Offset() <= last; {
		d.start = d.quote.next(d.buf[:d.end], d.start)
		switch left := d.end - d.start; {
		case left < 2 && !d.eof:
			if err := errors.Join(ctx.Err(), d.fill()); err != nil {
				return false, err
			}
		case left == 0:
			return false, nil
		case left > 1 && d.buf[d.start+1] == d.format.Quote:
			d.start += 2
		default:
			d.start++
			return d.mayEndField(), nil
		}
	}
	return false, nil
}

// mayEndField gets the text after a closing quote. In doubt it says yes.
func (d *Decoder) mayEndField() bool {
	for _, b := range d.buf[d.start:d.end] {
		if b == d.format.Delimiter[0] || d.format.Runs && isBlank(b) || b == '\n' || b == '\r' {
			return true
		} else if !d.format.Loose || b != ' ' && b != '\t' {
			return false
		}
	}
	return true
}
