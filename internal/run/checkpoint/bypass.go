package checkpoint

import (
	"context"
	"errors"
	"io/fs"
)

// bypassName is the file of a bypass, beside the position.
const bypassName = "bypass.json"

// bypass notes that a run has written to the target of a position without moving it. It has a file of its own, so the
// run need not hold the position.
type bypass struct {
	Run string `json:"run"`
	// After is Position.Newest at that time. The next entry of the history ends the bypass.
	After int `json:"after"`
}

// NoteBypass stores that a run writes to the target of a position without moving it. It may be repeated.
func (r Root) NoteBypass(ctx context.Context, name string, p Position, run string) error {
	return r.streamFolder(name, p.Stream.SourceKey, p.Stream).put(ctx, bypassName, &bypass{Run: run, After: p.Newest()})
}

// BypassedBy returns the run that has bypassed a position since its last change; "" if there is none.
func (r Root) BypassedBy(ctx context.Context, name string, p Position) (string, error) {
	b, err := getUnlessDamaged[bypass](ctx, r.streamFolder(name, p.Stream.SourceKey, p.Stream), bypassName)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil || b.After != p.Newest() {
		return "", err
	}
	return b.Run, nil
}
