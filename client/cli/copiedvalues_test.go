package cli

import (
	"slices"
	"testing"
)

// parcels has the addresses of people in a column of another name.
const parcels = "CREATE TABLE parcels (id integer PRIMARY KEY, label text); INSERT INTO parcels SELECT id, 'to ' || upper(email) FROM people"

func TestCopiedValuesStopTheFirstRun(t *testing.T) {
	for name, keepsState := range map[string]bool{"one state folder": true, "new state folders": false} {
		t.Run(name, func(t *testing.T) {
			n := newNightShift(t)
			n.keepsState = keepsState
			n.exec(n.source, people+"; "+parcels)
			n.exec(n.target, "CREATE TABLE other (id integer)")
			sync := []string{"sync", n.source, n.target, "--mask", "*.email"}
			n.weft(append(sync, "--dry-run")...).want(t, 2, "the job hides people.email, but parcels.label has the same values")
			n.run(sync...).want(t, 2, "weft accept ", "--mask parcels.label").lacksText(t, "example.org")
			weftAt(t, n.dir, nil, "ls", n.target).want(t, 0, "other").lacksText(t, "people")
			n.accept("copy").want(t, 0, "all later runs copy parcels.label without a mask")
			for range 2 {
				n.run(sync...).want(t, 0).lacksText(t, "WARN")
			}
			n.hasRows(n.target+"/parcels", 50)

			n.exec(n.source, "CREATE TABLE visits (id integer PRIMARY KEY, who text); INSERT INTO visits SELECT id, email FROM people; DELETE FROM t WHERE id = 1")
			for range 2 {
				n.run(sync...).want(t, 1, "weft accept ", "visits.who has the same values")
			}
			n.hasRows(n.target+"/t", 1999)
			n.accept("copy").want(t, 0, "table visits: all later runs copy who")
			n.run(sync...).want(t, 0)
			n.hasRows(n.target+"/visits", 50)
		})
	}
}

func TestHintsForCopiedValuesWork(t *testing.T) {
	for _, flag := range []string{"--mask=parcels.label", "--drop=parcels.label", "--column=parcels.label=`label`"} {
		t.Run(flag, func(t *testing.T) {
			n := newNightShift(t)
			n.keepsState = true
			n.exec(n.source, people+"; "+parcels+"; CREATE TABLE shops (id integer PRIMARY KEY, email text); INSERT INTO shops VALUES (1, 'shop@example.com')")
			load := []string{"copy", n.source, n.target, "--mask", "people.email"}
			n.refused(2, load...)
			n.run(append(load, flag)...).want(t, 0).lacksText(t, "WARN")
		})
	}
}

func TestNewMaskIsComparedAgain(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	n.exec(n.source, people+"; "+parcels)
	load := []string{"copy", n.source, n.target, "--replace", "--mask", "people.city"}
	n.run(load...).want(t, 0)
	n.run(slices.Concat(load, []string{"--mask", "people.email"})...).want(t, 1, "weft accept ", "parcels.label has the same values")
}
