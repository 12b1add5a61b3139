package filesource

import (
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// FileVersion identifies a version of a file.
type FileVersion struct {
	// Bytes is its size, ModTime its time of change in milliseconds since 1970.
	Bytes, ModTime int64
}

// String formats the version for messages.
func (s FileVersion) String() string {
	return fmt.Sprintf("%d bytes of %s", s.Bytes, time.UnixMilli(s.ModTime).UTC().Format("2006-01-02 15:04:05.000"))
}

// Unchanged returns a fatal error if now differs from the planned version s. Readers check before
// and after reading: a file that is rewritten meanwhile gives rows of both versions.
func (s FileVersion) Unchanged(now FileVersion, op, run string) error {
	if now == s {
		return nil
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Op: op,
		Err: fmt.Errorf("the file has changed since the run began: it has %s UTC, planned were %s", now, s)}).
		WithAdvice(remedy.Hint("%s reads the files as they are, when nobody writes them any more", remedy.FromScratch.Of(run)))
}
