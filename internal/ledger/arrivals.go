package ledger

import (
	"context"
	"encoding/json"
	"time"
)

// The list of LoadedFiles also knows which day each file belongs to. All changes here take effect with LoadedFiles.Save.

const arrivalsPerPage = 1024

// Arrival says with which load a file has reached the target. It is zero if that is unknown.
type Arrival struct {
	// Part, LogicalDate, Run and Planned are copied from the Load that has brought the file.
	Part        string    `json:"part,omitempty"`
	LogicalDate time.Time `json:"logical_date,omitzero"`
	Run         string    `json:"run,omitempty"`
	Planned     time.Time `json:"planned,omitzero"`
	// Number orders the loads. It comes from Head.Number.
	Number int64 `json:"number,omitempty"`
}

// IsKnown is false for a zero Arrival.
func (a Arrival) IsKnown() bool { return a.Number > 0 }

// ArrivalOf takes a PathKey.
func (l LoadedFiles) ArrivalOf(ctx context.Context, path string) (a Arrival, _ error) {
	err := l.arrivals.get(ctx, path, &a)
	return a, err
}

// SetArrival takes a PathKey.
func (l LoadedFiles) SetArrival(ctx context.Context, path string, a Arrival) error {
	return l.arrivals.set(ctx, path, a)
}

// Arrivals returns the Arrival of each file, by its PathKey. It reads the whole list.
func (l LoadedFiles) Arrivals(ctx context.Context) (map[string]Arrival, error) {
	all := map[string]Arrival{}
	err := l.arrivals.each(ctx, l.arrivals.root, func(path string, text json.RawMessage) error {
		var a Arrival
		err := json.Unmarshal(text, &a)
		if a.IsKnown() {
			all[path] = a
		}
		return err
	})
	return all, err
}

// PartNote is what the list knows about one part of the target, or about the whole target.
type PartNote struct {
	// Since is the Arrival.Number from which the files of the part count. A replacement has removed the rows of earlier ones.
	// It is 0 if the part has got no file with an Arrival.
	Since int64 `json:"since,omitempty"`
	// HasRows says that the part had rows after the last load that has written some.
	HasRows bool `json:"has_rows,omitempty"`
	// HasOlderFiles says that it has also got files without an Arrival.
	HasOlderFiles bool `json:"older_files,omitempty"`
}

// NoteOfPart takes a Load.Part.
func (l LoadedFiles) NoteOfPart(ctx context.Context, part string) (n PartNote, _ error) {
	err := l.notes.get(ctx, Digest("part", part), &n)
	return n, err
}

// SetNoteOfPart takes a Load.Part.
func (l LoadedFiles) SetNoteOfPart(ctx context.Context, part string, n PartNote) error {
	return l.notes.set(ctx, Digest("part", part), n)
}

// NewestDay is the last day that has taken the new files of one inbox.
type NewestDay struct {
	Part        string    `json:"part,omitempty"`
	LogicalDate time.Time `json:"logical_date,omitzero"`
}

// NewestDayOf takes a Load.Reads. A job whose pattern has the date of its day reads another inbox each day.
func (l LoadedFiles) NewestDayOf(ctx context.Context, reads string) (d NewestDay, _ error) {
	err := l.notes.get(ctx, Digest("inbox", reads), &d)
	return d, err
}

// SetNewestDay takes a Load.Reads.
func (l LoadedFiles) SetNewestDay(ctx context.Context, reads string, d NewestDay) error {
	return l.notes.set(ctx, Digest("inbox", reads), d)
}

// LastNumber returns the largest Arrival.Number.
func (l LoadedFiles) LastNumber(ctx context.Context) (number int64, _ error) {
	err := l.notes.get(ctx, Digest("last"), &number)
	return number, err
}

// SetLastNumber sets the result of LastNumber.
func (l LoadedFiles) SetLastNumber(ctx context.Context, number int64) error {
	return l.notes.set(ctx, Digest("last"), number)
}
