package changelog

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

func TestSpoolKeepsTheChangesOfEachTableEncrypted(t *testing.T) {
	ctx, random := t.Context(), rand.New(rand.NewPCG(1, 1))
	spool := Spool{FS: mem.New(mem.Options{}), Dir: "/run/spool", Key: plugins.NewSecret("key")}
	want := make([][]cdc.Change, 20)
	w := spool.newWriter(ctx, len(want))
	for n := range int64(3000) { // more than the writer buffers
		table := max(random.IntN(30)-10, 0)
		c := cdc.Change{Op: cdc.Update, Number: n + 1, Transaction: fmt.Sprint(n / 7), Committed: time.Unix(n/7, 0).UTC(), Layout: fmt.Sprint(n / 1000),
			Before: []byte{}, After: bytes.Repeat([]byte("hidden"), random.IntN(2000))}
		if err := w.add(table, &c); err != nil || w.buffered > bufferedBytes {
			t.Fatalf("add: %v, with %d bytes in memory", err, w.buffered)
		}
		want[table] = append(want[table], c)
	}
	if err := errors.Join(w.flush(), w.close()); err != nil {
		t.Fatal(err)
	}
	for table, changes := range want {
		cursor := spool.Read(w.tables[table].Extent)
		for _, c := range changes {
			if got, err := cursor.Next(ctx); err != nil || !reflect.DeepEqual(*got, c) {
				t.Fatalf("change %d differs: %v", c.Number, err)
			}
		}
		if _, err := cursor.Next(ctx); err != io.EOF || cursor.Close() != nil {
			t.Fatalf("table %d ends with %v", table, err)
		}
	}
	if stored, err := fsys.ReadFile(ctx, spool.FS, spool.Dir+"/"+w.name, w.size); err != nil || bytes.Contains(stored, []byte("hidden")) {
		t.Errorf("the file is unreadable or has a value in clear: %v", err)
	}
	spool.Key = plugins.NewSecret("another")
	if _, err := spool.Read(w.tables[0].Extent).Next(ctx); plugins.ReasonOf(err) != plugins.ReasonGone {
		t.Errorf("another key gives %v", err)
	}
}
