package rowsync

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// FindMark returns the index of MarkColumn among the columns of a job; -1 if deletes are not marked.
func (s Settings) FindMark(columns []plugins.Column) (int, error) {
	name := s.MarkColumn()
	if name == "" {
		return -1, nil
	}
	at := slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name && c.Kind == plugins.KindTimestamp })
	if at < 0 {
		return -1, NoMarkColumnError(name)
	}
	return at, nil
}

// NoMarkColumnError refuses a job that does not deliver the column in which it marks deleted rows.
func NoMarkColumnError(name string) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: "add that column in a transform, as cast(null as timestamp)",
		Err: fmt.Errorf("deletes are marked in %q, but the job delivers no such column of timestamps", name)}
}

// MarkValue returns a vector with the time at which rows are marked as deleted.
func MarkValue(at time.Time) (v plugins.Vector) {
	v.Reset(plugins.KindTimestamp)
	v.AppendInt(at.UnixMicro())
	return v
}

// MarkError returns an error if a target has refused a mark.
func MarkError(target string, refused *plugins.Refusals) error {
	if refused.Len() == 0 {
		return nil
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: "mark the deleted rows of " + target, Err: errors.New(refused.Rows()[0].Cause)}
}
