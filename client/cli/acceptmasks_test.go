package cli

import (
	"slices"
	"testing"
)

const people = "CREATE TABLE people (id integer PRIMARY KEY, city text, email text); " +
	"INSERT INTO people SELECT id, 'c' || id, 'person' || id || '@example.org' FROM t WHERE id <= 50"

func TestAcceptedColumnBesideAMaskLasts(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, people)
	sync := []string{"sync", n.source + "/people", n.target + "/people", "--drop", "email"}
	n.run(sync...).want(t, 0)
	n.exec(n.source, "ALTER TABLE people ADD COLUMN login text; UPDATE people SET login = email")
	n.refused(2, sync...)
	n.accept("copy").want(t, 0, "all later runs copy login without a mask")

	n.exec(n.source, "ALTER TABLE people ADD COLUMN contact text; UPDATE people SET contact = email")
	n.run(sync...).want(t, 2, "weft accept ", "contact would reach")
	n.exec(n.source, "ALTER TABLE people DROP COLUMN contact")
	for range 2 {
		n.run(sync...).want(t, 0)
	}
	n.exec(n.source, "ALTER TABLE people ADD COLUMN contact text; UPDATE people SET contact = email")
	n.refused(2, sync...)
	n.accept("copy").want(t, 0, "copy contact without")
	n.run(sync...).want(t, 0)
}

func TestAcceptedNewTableBesideAMask(t *testing.T) {
	for name, keepsState := range map[string]bool{"one state folder": true, "new state folders": false} {
		t.Run(name, func(t *testing.T) {
			n := newNightShift(t)
			n.keepsState = keepsState
			n.exec(n.source, people)
			copyOf := func(table string) string {
				return "CREATE TABLE " + table + " (id integer PRIMARY KEY, city text, email text); INSERT INTO " + table + " SELECT * FROM people"
			}
			sync := []string{"sync", n.source, n.target, "--drop", "people.email"}
			n.run(sync...).want(t, 0)
			n.exec(n.source, copyOf("staff"))
			n.refused(1, sync...)
			n.accept("copy").want(t, 0, "table staff: all later runs copy email")
			for range 2 {
				n.run(sync...).want(t, 0)
			}
			n.hasRows(n.target+"/staff", 50)
			n.exec(n.source, copyOf("guests"))
			n.run(sync...).want(t, 1, "weft accept ", "the new table guests")
		})
	}
}

func TestAcceptedMasksOfTwoJobsInOneTable(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, people)
	load := func(flags ...string) []string {
		return append([]string{"copy", n.source + "/people", n.target + "/people", "--upsert"}, flags...)
	}
	masked := load("--where", "id > 10", "--mask", "email")
	n.run(load("--where", "id <= 10")...).want(t, 0)
	n.refused(2, masked...)
	n.hasRows(n.target+"/people", 10)
	n.accept("mix").want(t, 0, "all later runs write email")
	for range 2 {
		n.run(masked...).want(t, 0).lacksText(t, "clear values")
	}
}

func TestAcceptedChangeOfAMask(t *testing.T) {
	for name, mode := range map[string][]string{"upsert": {"copy", "--upsert"}, "sync": {"sync", "--deletes", "keep"}} {
		t.Run(name, func(t *testing.T) {
			n := newNightShift(t)
			n.exec(n.source, people)
			plain := slices.Concat(mode, []string{n.source + "/people", n.target + "/people"})
			one := slices.Concat(plain, []string{"--column", "email=sha256(email)"})
			both := slices.Concat(one, []string{"--column", "city=sha256(city)"})
			n.run(plain...).want(t, 0)
			n.refused(2, one...)
			n.accept("keep").want(t, 0, "writes email as the job says now")
			n.refused(2, both...)
			for range 2 {
				n.run(one...).want(t, 0)
			}
			n.refused(2, both...)
		})
	}
}
