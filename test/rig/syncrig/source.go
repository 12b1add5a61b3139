package syncrig

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/rig"
)

// LoggedSource is a source with a log that is no SQL database. It has one table, whose rows have a number as their key,
// and a column v of up to 20 characters.
type LoggedSource struct {
	// Args are its URL and the flags that it needs. Table and Key are the names in the target.
	Args       []string
	Table, Key string
	// Apply writes rows in their order. A row with an empty value is deleted.
	Apply func(rows []Row)
}

// Row is one of a LoggedSource.
type Row struct {
	ID    int
	Value string
}

// Follower syncs a LoggedSource into SQLite.
type Follower struct {
	User
	of     LoggedSource
	target *sql.DB
	// want has the rows that the target must get.
	want map[int]string
}

// NewFollower needs a program with its Points. The source is empty.
func NewFollower(t *testing.T, program *rig.Program, source LoggedSource) *Follower {
	file := filepath.Join(t.TempDir(), "target.db")
	target, err := sql.Open("sqlite", file+"?_pragma=busy_timeout(20000)&_pragma=journal_mode(wal)")
	if err == nil {
		err = target.Ping()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { target.Close() })
	command := slices.Concat([]string{"sync", "-o", "json", source.Args[0], "sqlite:" + file, "--by=log"}, source.Args[1:])
	return &Follower{User{t: t, program: program, rig: rig.New(t, nil, nil, program), source: target, command: command}, source, target, map[int]string{}}
}

// Apply changes the source.
func (f *Follower) Apply(rows ...Row) {
	f.of.Apply(rows)
	f.Expect(rows...)
}

// Expect notes changes that the target must have.
func (f *Follower) Expect(rows ...Row) {
	for _, row := range rows {
		if row.Value == "" {
			delete(f.want, row.ID)
		} else {
			f.want[row.ID] = row.Value
		}
	}
}

func (f *Follower) differs(ctx context.Context) error {
	rows, err := f.target.QueryContext(ctx, fmt.Sprintf("SELECT %q, v FROM %q", f.of.Key, f.of.Table))
	if err != nil {
		return err
	}
	defer rows.Close()
	got := map[int]string{}
	for rows.Next() {
		var row Row
		if err := rows.Scan(&row.ID, &row.Value); err != nil {
			return err
		}
		got[row.ID] += row.Value
	}
	if !maps.Equal(f.want, got) {
		return fmt.Errorf("the target differs (-want +got):\n%.2000s", cmp.Diff(f.want, got))
	}
	return rows.Err()
}

// Syncs expects a successful sync with some texts, after which the target has the expected rows.
func (f *Follower) Syncs(flags []string, texts ...string) rig.Ran {
	f.t.Helper()
	ran := f.Sync(flags...)
	ran.Want(f.t, 0, texts...)
	if err := f.differs(f.t.Context()); err != nil {
		f.t.Fatal(err, ran.Stdout, ran.Stderr)
	}
	return ran
}

// Reads is Syncs for a sync that reads so many rows.
func (f *Follower) Reads(rows int64) {
	f.t.Helper()
	if ran := f.Syncs(nil); gjson.Get(ran.Stdout, "rows_read").Int() != rows {
		f.t.Fatalf("want %d read rows: %s%s", rows, ran.Stdout, ran.Stderr)
	}
}

func numberedRows(from, to int, value string) (rows []Row) {
	for id := from; id < to; id++ {
		rows = append(rows, Row{id, value})
	}
	return rows
}

// Prove follows the source through the guard against mass deletes, a dirty row, an emptied target, and seeded kills.
func (f *Follower) Prove() {
	f.Apply(numberedRows(0, 1200, "a")...)
	f.Reads(1200)
	f.Apply(Row{1, "b"}, Row{1, "c"}, Row{2, ""}, Row{-1, "d"}, Row{-2, "e"}, Row{-2, ""}, Row{3, ""}, Row{3, "f"})
	f.Reads(3)
	f.Reads(0)

	f.of.Apply([]Row{{4, strings.Repeat("long", 2000)}})
	f.Apply(Row{5, ""}, Row{6, "g"})
	const short = "--setting=maxRowBytes=4096"
	f.Fails("maxRowBytes", short)
	f.Syncs([]string{short, "--setting=errorLimit.record=1"}, `"rows_dirty":1`)
	f.Apply(Row{4, "h"})
	f.Syncs(nil)

	f.Exec("DELETE FROM " + f.of.Table)
	f.Syncs(nil)
	f.Apply(numberedRows(40, 1200, "")...)
	f.Fails("would delete 1160 of")
	f.Syncs([]string{"--allow-mass-delete"})

	random := rand.New(rand.NewPCG(48, 1))
	change := func() {
		var rows []Row
		for range 30 {
			rows = append(rows, Row{random.IntN(60), []string{"", fmt.Sprint("v", random.Int32()), "w"}[random.IntN(3)]})
		}
		f.Apply(rows...)
	}
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGKILL, syscall.SIGKILL, syscall.SIGTERM} {
		follower := f.Start("--every=100ms")
		for range 1 + random.IntN(3) {
			change()
			follower.Until(f.t, rig.Timeout, "the changes in the target", f.differs)
		}
		change()
		follower.Signal(f.t, signal)
		follower.Wait(f.t)
	}
	f.Syncs(nil)
	f.Reads(0)
}

// ProveAudit follows Prove. It edits the target, and lets the audit repair that.
func (f *Follower) ProveAudit() {
	f.Apply(numberedRows(0, 1200, "audited")...)
	f.Syncs(nil)
	f.Exec(fmt.Sprintf("UPDATE %q SET v = 'edited' WHERE %q = 3; DELETE FROM %[1]q WHERE %[2]q = 1100; INSERT INTO %[1]q (%[2]q, v) VALUES (5000, 'x')",
		f.of.Table, f.of.Key))
	f.Syncs([]string{"--compare-every=1ms"}, `"run":{"checked_rows":1201,"drifted_rows":3,"repaired_rows":3}`, `"attempts":0`)
}

// ProveKilledRuns kills runs at the steps of their commit.
func (f *Follower) ProveKilledRuns() {
	streaming := f.command
	defer func() { f.command = streaming }()
	f.command = append(slices.Clone(streaming), "--setting=verify=checksum") // this takes no stream, which has no such steps
	for n, point := range []string{"sync.create.journal.before", "sync.*.commit.before", "sync.*.commit.after"} {
		f.Apply(Row{n, ""}, Row{100 + n, "resumed"})
		f.KillAt(point, 0)().Want(f.t, 0)
		f.Syncs(nil)
		f.Apply(Row{100 + n, ""}, Row{200 + n, "given up"})
		f.KillAt(point, 0)
		f.Apply(Row{200 + n, "later"})
		f.Syncs(nil)
	}
}
