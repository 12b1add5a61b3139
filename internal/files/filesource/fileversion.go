package filesource

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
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

// youngFiles notes the files that were written in the present second. Object stores, FTP and SFTP tell times in whole
// seconds. So a second upload of the same size could still get the same FileVersion, and splits could read rows of both.
type youngFiles struct {
	// until is when a change of any of them gets a new time.
	until time.Time
}

func (y *youngFiles) add(v FileVersion) {
	const longestWait = 2 * time.Second // a later time is not from a clock that agrees with this machine
	next := time.UnixMilli(v.ModTime).Add(time.Second)
	if next.Nanosecond() == 0 && next.After(y.until) && time.Until(next) <= longestWait {
		y.until = next
	}
}

// wait returns when the files can no longer change without a new FileVersion.
func (y *youngFiles) wait(ctx context.Context) error {
	left := time.Until(y.until)
	if left <= 0 {
		return nil
	}
	return retry.Sleep(ctx, left)
}
