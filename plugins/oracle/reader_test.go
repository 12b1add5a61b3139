//go:build long

package oracle

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func wantError(t *testing.T, err error, class plugins.Class, reason plugins.Reason) {
	t.Helper()
	var e *plugins.Error
	if !errors.As(err, &e) || e.Class != class || e.Reason != reason {
		t.Errorf("error %#v (%v), want class %v and reason %q", e, err, class, reason)
	}
}

func TestSplitsAreEven(t *testing.T) {
	for constraint, key := range map[string]string{"PRIMARY KEY": "ID", "UNIQUE": "ROWID"} {
		s := newSchema(t, append(numbers(constraint, 1000), "UPDATE t SET id = id * 1e30 WHERE id > 990")...)
		r := s.reader(`{}`)
		var all []string
		for _, split := range s.splits(r) {
			rows, err := read(t.Context(), r, split)
			if all = append(all, rows...); err != nil || len(rows) != 250 || !strings.HasPrefix(split.Label, key) {
				t.Errorf("split %s has %d rows, want 250 by %s: %v", split.Label, len(rows), key, err)
			}
		}
		wantRows(t, all, s.stored("*", "T")...)
	}
}

// The table is large enough for a sample of a tenth of its blocks.
func TestSampledBoundariesLoseNoRow(t *testing.T) {
	s := newSchema(t, numbers("", 100_000)...)
	r := s.reader(`{"column": ["id"], "where": "MOD(id, 20) = 0"}`)
	splits, err := r.Splits(t.Context(), 8)
	must(t, err)
	rows, err := read(t.Context(), r, splits...)
	if distinct := len(slices.Compact(slices.Sorted(slices.Values(rows)))); err != nil || len(splits) != 2 || len(rows) != 5000 || distinct != 5000 {
		t.Errorf("%d splits with %d rows, %d distinct; want 2 with 5000: %v", len(splits), len(rows), distinct, err)
	}
}

func TestTablesThatMustNotBeSplit(t *testing.T) {
	s := newSchema(t, append(numbers("PRIMARY KEY", 100), "CREATE TABLE m (v VARCHAR2(20) PRIMARY KEY)", "INSERT INTO m SELECT v FROM t",
		"ALTER TABLE m ENABLE ROW MOVEMENT")...)
	for settings, want := range map[string]int{`{"where": "rownum <= 7"}`: 1, `{"table": "m"}`: 4,
		`{"table": "m", "session": "ALTER SESSION SET NLS_SORT = GERMAN"}`: 1} {
		if got := len(s.splits(s.reader(settings))); got != want {
			t.Errorf("%s: %d splits, want %d", settings, got, want)
		}
	}
}

func TestMovedTableEndsROWIDSplits(t *testing.T) {
	s := newSchema(t, numbers("", 100)...)
	r := s.reader(`{}`)
	splits := s.splits(r)
	s.exec("ALTER TABLE t MOVE")
	wantError(t, r.Open(t.Context(), splits[1], ""), plugins.Fatal, plugins.ReasonChanged)
}

// SPLIT PARTITION moves rows into new partitions, whose ROWIDs belong to the last split.
func TestSplitPartitionEndsROWIDSplits(t *testing.T) {
	s := newSchema(t, numbers("", 100)...)
	partitions := func(ids string) {
		must(t, server.Postgres.Exec(t.Context(), "", `DELETE FROM "SYS".partitions`,
			`INSERT INTO "SYS".partitions SELECT '`+s.user+`', 'T', 1e9 + id, 1e9 + id FROM unnest(ARRAY[`+ids+`]) id`))
	}
	partitions("1, 2")
	r := s.reader(`{}`)
	splits := s.splits(r)
	partitions("1, 2, 3")
	must(t, r.Open(t.Context(), splits[0], ""))
	partitions("2, 3, 4, 5")
	wantError(t, r.Open(t.Context(), splits[1], ""), plugins.Fatal, plugins.ReasonChanged)
}

func TestKeyOfTwoColumnsHasARangeOfTheFirst(t *testing.T) {
	s := newSchema(t, "CREATE TABLE t (a NUMBER, b NUMBER, PRIMARY KEY (a, b))", "INSERT INTO t SELECT MOD(LEVEL, 3), LEVEL FROM dual CONNECT BY LEVEL <= 120")
	var seen atomic.Bool
	server.Intercept(func(statement string) int {
		seen.CompareAndSwap(false, strings.Contains(statement, `AND ("A" >= 1 AND "A" <= 2 AND (b < 9 OR b >= 9))`))
		return 0
	})
	if wantRows(t, s.read(`{"where": "b < 9 OR b >= 9"}`), s.stored("*", "T")...); !seen.Load() {
		t.Error("no query had the range")
	}
}

func TestSnapshot(t *testing.T) {
	for _, settings := range []string{`{}`, `{"customSql": "SELECT id, v FROM t"}`} {
		s := newSchema(t, append(numbers("", 100), "ALTER TABLE t ENABLE ROW MOVEMENT")...)
		s.setup.Consistency = plugins.ConsistencySnapshot
		master, slot, want := s.reader(settings), s.reader(settings), s.stored("*", "T")
		splits := s.splits(master)
		snapshot, err := master.Acquire(t.Context())
		must(t, err)
		must(t, master.Close())
		s.exec("UPDATE t SET v = 'changed'", "DELETE FROM t WHERE id < 9", "INSERT INTO t VALUES (0, 'new')")
		must(t, slot.Attach(t.Context(), snapshot))
		at(t, "FETCH", 1, func() int { server.CutAfter(20); return 0 })
		_, err = read(t.Context(), slot, splits...)
		wantError(t, err, plugins.Transient, plugins.ReasonUnreachable)
		rows, err := read(t.Context(), slot, splits...) // the engine opens the same reader again
		must(t, err)
		wantRows(t, rows, want...)
		at(t, "FETCH", 1, func() int { return oraTooOld })
		_, err = read(t.Context(), slot, splits...)
		wantError(t, err, plugins.Lost, plugins.ReasonSnapshotLost)
	}
}

func TestIncrements(t *testing.T) {
	for declared, value := range map[string]string{"NUMBER": "0.%d", "DATE": "TIMESTAMP '2024-01-01 00:00:0%d'",
		"TIMESTAMP WITH TIME ZONE": "TIMESTAMP '2024-01-01 00:00:00.00000%d'"} {
		s := newSchema(t, "CREATE TABLE t (id NUMBER, changed "+declared+")")
		for _, ids := range [][]int{{1, 2}, {}, {3}} {
			var want []string
			for _, id := range ids {
				s.exec(fmt.Sprintf("INSERT INTO t VALUES (%d, "+value+")", id, id))
				want = append(want, fmt.Sprint(id))
			}
			r := s.reader(`{"column": ["id"], "increColumn": "changed"}`)
			location, _, err := r.Until(t.Context())
			must(t, err)
			rows, err := read(t.Context(), r, s.splits(r)...)
			must(t, err)
			wantRows(t, rows, want...)
			s.setup.StartLocation = location
		}
	}
}

func TestTablesOfTwoUsersHaveTheirOwnPositions(t *testing.T) {
	a, b := newSchema(t), newSchema(t)
	own := a.reader(`{"increColumn": "id"}`).Grows()
	if other, same := b.reader(`{"increColumn": "id"}`).Grows(), b.reader(`{"increColumn": "id", "table": "`+a.user+`.t"}`).Grows(); other == own || same != own {
		t.Errorf("own table %s, the other user's %s, the same by its schema %s", own, other, same)
	}
}

func TestSplitColumnWithNULLs(t *testing.T) {
	s := newSchema(t, append(numbers("", 100), "UPDATE t SET id = NULLIF(MOD(id, 3), 0)", "CREATE INDEX i ON t (id)")...)
	wantRows(t, s.read(`{"splitPk": "id"}`), s.stored("*", "T")...)
}

func TestNames(t *testing.T) {
	owner := newSchema(t, `CREATE TABLE t (id NUMBER PRIMARY KEY, "id" NUMBER)`, "INSERT INTO t VALUES (1, 2)")
	s := newSchema(t, `CREATE TABLE "o'a b" (id NUMBER)`, `INSERT INTO "o'a b" VALUES (3)`, `CREATE VIEW v_1 AS SELECT id + 1 AS n FROM "o'a b"`)
	owner.exec("GRANT SELECT ON t TO " + s.user)
	s.exec("CREATE SYNONYM t FOR " + owner.user + ".t")
	for _, c := range []struct {
		dialect        plugins.Dialect
		settings, want string
	}{
		{plugins.DialectNative, `{"table": "` + strings.ToLower(owner.user) + `.t", "column": ["id", "\"id\""]}`, "1|2"},
		{plugins.DialectNative, `{"table": "\"o'a b\""}`, "3"},
		{plugins.DialectNative, `{"table": "v_\\d+"}`, "4"},
		{plugins.DialectFlinkX, `{"column": ["id", "ID"]}`, "2|1"},
		{plugins.DialectDataX, `{"table": "t", "column": ["id, 'a'", "nvl(null, 5)", "null"], "splitPk": "id"}`, "1|a|5|NULL"},
	} {
		s.setup.Dialect = c.dialect
		rows, err := read(t.Context(), s.reader(c.settings), plugins.Split{})
		must(t, err)
		wantRows(t, rows, c.want)
	}
	if found := s.reader(`{}`).Check(t.Context()); !strings.Contains(fmt.Sprint(found), "in the order of (ID)") {
		t.Errorf("the key behind a synonym was not found: %v", found)
	}
}

func TestDateBeforeYearOneIsDirty(t *testing.T) {
	s := newSchema(t, "CREATE TABLE t (d DATE)")
	must(t, server.Postgres.Exec(t.Context(), "", `INSERT INTO "`+s.user+`"."T" VALUES ('0044-03-15 BC')`))
	wantRows(t, s.read(`{}`), "dirty: conversion")
}

func TestFetchesHaveManyRows(t *testing.T) {
	s := newSchema(t, append(numbers("", 5000), "CREATE TABLE lobs (c CLOB)", "INSERT INTO lobs SELECT v FROM t")...)
	for _, table := range []string{"T", "LOBS"} {
		var fetches atomic.Int64
		server.Intercept(func(statement string) int {
			if statement == "FETCH" {
				fetches.Add(1)
			}
			return 0
		})
		wantRows(t, s.read(`{"customSql": "SELECT * FROM `+table+`"}`), s.stored("*", table)...)
		if fetches.Load() != 3 {
			t.Errorf("table %s took %d fetches, want 3", table, fetches.Load())
		}
	}
}

func TestRowsAboveMaxRowBytes(t *testing.T) {
	s := newSchema(t, "CREATE TABLE t (id NUMBER PRIMARY KEY, c CLOB)", "INSERT INTO t VALUES (1, RPAD('x', 2000, 'x'))",
		"INSERT INTO t VALUES (2, 'small')", fmt.Sprintf("INSERT INTO t VALUES (3, RPAD('x', %d, 'x'))", minRowLimit+1<<20))
	s.setup.MaxRowBytes = 1024
	wantRows(t, s.read(`{"where": "id < 3"}`), "dirty: too_large", "2|small")
	for _, settings := range []string{`{}`, `{"where": "id = 3"}`} { // the first row comes without a fetch
		_, err := read(t.Context(), s.reader(settings), plugins.Split{})
		wantError(t, err, plugins.Fatal, plugins.ReasonConfig)
	}
}

// The first fetch never ends, so a reader that holds whole fetches would deliver no row.
func TestRowsArriveBeforeTheirFetchEnds(t *testing.T) {
	s := newSchema(t, append(numbers("", 1000), "CREATE TABLE wide (v VARCHAR2(500))", "INSERT INTO wide SELECT RPAD(v, 500, 'x') FROM t")...)
	r := s.reader(`{"table": "wide"}`)
	must(t, r.Open(t.Context(), plugins.Split{}, ""))
	server.CutAfter(30_000)
	b := plugins.NewBatch(r.Setup.Columns)
	b.MaxRows = 10
	must(t, r.Read(t.Context(), b))
	must(t, cluster.Await(t.Context(), rig.Timeout, "the cut", func(context.Context) error {
		if server.CutPending() {
			return errors.New("the server is still sending")
		}
		return nil
	}))
	rows, err := read(t.Context(), r, plugins.Split{}) // leaves the split in the middle of the fetch
	must(t, err)
	wantRows(t, rows, s.stored("*", "WIDE")...)
}

// A connection may end before an answer, in its header, between packets or within a row.
func TestReadsOnAfterFaults(t *testing.T) {
	s := newSchema(t, numbers("PRIMARY KEY", 2000)...)
	want, r := s.stored("*", "T"), s.reader(`{}`)
	splits, err := r.Splits(t.Context(), 1)
	must(t, err)
	r.Setup.Columns, err = r.Describe(t.Context())
	must(t, err)
	for _, c := range []struct{ bytes, code int }{{bytes: 0}, {bytes: 3}, {bytes: 8138}, {bytes: 9001}, {bytes: 20_001}, {code: oraTooOld}, {code: 28}, {code: 2396}} {
		at(t, "FETCH", 1, func() int {
			if c.code == 0 {
				server.CutAfter(c.bytes)
			}
			return c.code
		})
		rows, err := read(t.Context(), r, splits...)
		if wantRows(t, rows, want...); err != nil || server.CutPending() {
			t.Fatalf("%+v: error %v, not cut %t", c, err, server.CutPending())
		}
	}
}

func TestSilentServerTimesOut(t *testing.T) {
	s := newSchema(t, numbers("", 100)...)
	r := s.reader(`{"readTimeout": 1}`)
	must(t, cluster.Await(t.Context(), rig.Timeout, "the query", func(ctx context.Context) error { return r.Open(ctx, plugins.Split{}, "") }))
	server.Pause()
	defer server.Resume()
	wantError(t, r.Read(t.Context(), plugins.NewBatch(r.Setup.Columns)), plugins.Transient, plugins.ReasonTimeout)
	_, err := s.writer(`{"connectTimeout": 1}`).DB.Connect(t.Context())
	wantError(t, err, plugins.Transient, plugins.ReasonTimeout)
}
