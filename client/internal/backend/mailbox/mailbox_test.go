package mailbox

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// onBoth runs a test on a file system and on an object store.
func onBoth(t *testing.T, test func(*testing.T, checkpoint.Folder)) {
	for name, open := range map[string]func() fsys.FS{
		"files":   func() fsys.FS { return mem.New(mem.Options{}) },
		"objects": func() fsys.FS { return mem.NewBucket(mem.BucketOptions{}).Client() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := checkpoint.Folder{FS: open(), Dir: "/runs/r"}
				must(t, f.Create(t.Context()))
				test(t, f)
			})
		})
	}
}

func TestKillReachesOnlyItsSubmission(t *testing.T) {
	onBoth(t, func(t *testing.T, f checkpoint.Folder) {
		first, second := Box{f, "first"}, Box{f, "second"}
		must(t, first.RequestKill(t.Context(), "too late"))
		if _, err := second.Progress(t.Context()); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("progress without a master: %v", err)
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		killed := make(chan string, 1)
		go second.Serve(ctx, func() Progress { return Progress{Snapshot: tracker.Snapshot{Splits: 7}} },
			func(cause string) { killed <- cause }, slog.New(slog.DiscardHandler))
		synctest.Wait()
		must(t, second.RequestKill(ctx, "by alice"))
		if cause := <-killed; cause != "by alice" {
			t.Errorf("killed %s", cause)
		}
		if p, err := second.Progress(ctx); err != nil || p.Snapshot.Splits != 7 {
			t.Errorf("progress %+v, %v", p, err)
		}
	})
}

func TestFollowerGetsEachLineOnce(t *testing.T) {
	onBoth(t, func(t *testing.T, f checkpoint.Folder) {
		var log Log
		var written, read strings.Builder
		var at int64
		for n := range 300 { // several parts
			line := fmt.Sprintf("%d %s\n", n, strings.Repeat("x", 3000))
			written.WriteString(line)
			fmt.Fprint(&log, line)
			if n%13 != 0 {
				continue
			}
			must(t, log.Flush(t.Context(), f, "pod"))
			var err error
			at, err = CopyLog(t.Context(), &read, f, "pod", at)
			if must(t, err); read.String() != written.String() {
				t.Fatalf("after line %d: read %d bytes of %d", n, read.Len(), written.Len())
			}
		}
		if names, err := Processes(t.Context(), f); err != nil || fmt.Sprint(names) != "[pod]" {
			t.Errorf("processes %v, %v", names, err)
		}
	})
}

func TestLongLogKeepsItsBeginningAndItsEnd(t *testing.T) {
	const limit = (newestParts + 2) * partBytes
	for _, flushEvery := range []int{100, 1 << 30} { // the second is a store that is down until the end
		onBoth(t, func(t *testing.T, f checkpoint.Folder) {
			var log Log
			for n := 1; n <= 10_000; n++ {
				if fmt.Fprintf(&log, "%s %d\n", strings.Repeat("x", 1000), n); n%flushEvery == 0 {
					must(t, log.Flush(t.Context(), f, "pod"))
				}
			}
			must(t, log.Flush(t.Context(), f, "pod"))
			var read strings.Builder
			_, err := CopyLog(t.Context(), &read, f, "pod", 0)
			must(t, err)
			if text := read.String(); len(text) > limit || !strings.Contains(text, " 1\n") || !strings.HasSuffix(text, " 10000\n") || strings.Count(text, "were not kept") != 1 {
				t.Errorf("%d bytes with %d gaps", len(text), strings.Count(text, "were not kept"))
			}
		})
	}
}
