package ledger

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/local"
)

func TestRefreshOutlastsACleanerOfOldFiles(t *testing.T) {
	ctx, now := t.Context(), time.Now()
	folder := Folder{FS: local.FS{}, Dir: t.TempDir() + "/ledger"}
	l := Ledger{Store: folder}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// pass lets some days go by. The cleaner then removes each file that is older than a week.
	pass := func(days int) {
		age := time.Duration(days) * 24 * time.Hour
		now = now.Add(age)
		files, err := filepath.Glob(folder.Dir + "/.*/.v-*")
		check(err)
		for _, file := range files {
			info, err := os.Stat(file)
			check(err)
			written := info.ModTime().Add(-age)
			if check(os.Chtimes(file, written, written)); time.Since(written) > 7*24*time.Hour {
				check(os.Remove(file))
			}
		}
	}
	load := func() *Head {
		h, err := l.Read(ctx)
		check(err)
		if names, err := folder.Names(ctx); h.NeedsRefresh(now) {
			check(errors.Join(err, l.Refresh(ctx, h, Perishable{Names: names}, now)))
		}
		check(l.Update(ctx, func(newest *Head) error {
			h = newest
			h.Put(Load{ID: now.String(), State: Committed}, now)
			return nil
		}))
		return h
	}
	load()
	check(Put(ctx, folder, "page", "old files", 0))
	for range 5 {
		pass(3)
		load()
	}
	var page string
	if _, err := Get(ctx, folder, "page", &page); err != nil || page != "old files" || load().IsIncomplete {
		t.Fatalf("after 15 days with runs the page has %q: %v", page, err)
	}

	// The head is younger than the other texts, and the cleaner comes in between.
	pass(2)
	check(l.Update(ctx, func(h *Head) error {
		h.Number++
		return nil
	}))
	if pass(6); !load().IsIncomplete {
		t.Error("the ledger has lost its page, and does not know it")
	}
}
