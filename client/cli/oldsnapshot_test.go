package cli

import (
	"fmt"
	"slices"
	"testing"
)

// replaceDay returns the command that replaces one day of March with the table t.
func (n *nightShift) replaceDay(target string, day int, flags ...string) []string {
	return slices.Concat([]string{"copy", n.source + "/t", target, "--replace", fmt.Sprint("--partition=dt=2026-03-0", day)}, flags)
}

func TestReplaceKeepsOldSnapshots(t *testing.T) {
	for _, name := range []string{"table", "folder"} {
		t.Run(name, func(t *testing.T) {
			n := newNightShift(t)
			target, allDays := n.target+"/t", n.target+"/t"
			if name == "folder" {
				target, allDays = n.dir+"/out.csv/", n.dir+"/out.csv/t/*/*.csv"
			}
			n.exec(n.source, "DROP TABLE t; CREATE TABLE t (id integer, a text); "+twoThousandRows)
			grow := func() { n.exec(n.source, "INSERT INTO t VALUES (0, 'new')") }
			n.run(n.replaceDay(target, 2)...).want(t, 0)
			first := n.lastRun()
			n.run(n.replaceDay(target, 4)...).want(t, 0)
			grow()
			n.run(n.replaceDay(target, 4)...).want(t, 0) // the newest day again
			n.run(n.replaceDay(target, 3)...).want(t, 0) // a missed day
			n.hasRows(allDays, 2000+2001+2001)

			n.weft(n.replaceDay(target, 2, "--run-id", first)...).want(t, 0)
			n.weft(n.replaceDay(target, 2, "--run-id", first, "--again=cleared")...).want(t, 1, "old snapshot")
			n.run(n.replaceDay(target, 2)...).want(t, 1, "dt=2026-03-02", "old snapshot", "weft accept ", "--allow-older")
			n.hasRows(allDays, 2000+2001+2001)

			// A single answer holds for one day, and for one run.
			n.accept("replace").want(t, 0)
			n.refused(1, n.replaceDay(target, 3)...)
			n.run(n.replaceDay(target, 2)...).want(t, 0)
			n.hasRows(allDays, 3*2001)
			grow()
			n.run(n.replaceDay(target, 3, "--allow-older")...).want(t, 0)
			n.refused(1, n.replaceDay(target, 2)...)

			n.accept("always").want(t, 0)
			for _, day := range []int{2, 3, 2} {
				n.run(n.replaceDay(target, day)...).want(t, 0)
			}
			n.hasRows(allDays, 2002+2002+2001)
		})
	}
}

func TestEachOfManyTablesKeepsItsOldSnapshots(t *testing.T) {
	n := newNightShift(t)
	load := func(day string) []string {
		return []string{"copy", n.source, n.dir + "/lake/{table}/" + day, "--format=csv", "--replace", "--logical-date", day}
	}
	n.run(load("2026-03-01")...).want(t, 0)
	n.exec(n.source, "INSERT INTO t VALUES (0, 'new')")
	n.run(load("2026-03-02")...).want(t, 0)
	n.refused(1, load("2026-03-01")...)
	n.hasRows(n.dir+"/lake/t/2026-03-01/**", 2000)
}

func TestDaysThatAreNoSnapshotsAreReplaced(t *testing.T) {
	for name, command := range map[string]func(n *nightShift, target string, day int) []string{
		"condition": func(n *nightShift, target string, day int) []string {
			return n.replaceDay(target, day, fmt.Sprintf("--where=a > '2026-03-0%d'", day))
		},
		"column in the source": func(n *nightShift, target string, day int) []string {
			n.exec(n.source, fmt.Sprintf("DROP TABLE t; CREATE TABLE t (id integer, dt text); INSERT INTO t VALUES (1, '2026-03-0%d')", day))
			return n.replaceDay(target, day)
		},
		"file with one name": func(n *nightShift, target string, day int) []string {
			return []string{"copy", n.file("in.csv", fmt.Sprintln("id\n", n.runs)), target, "--replace", fmt.Sprint("--partition=dt=2026-03-0", day)}
		},
		"mistyped later day": func(n *nightShift, target string, day int) []string {
			return []string{"copy", n.source + "/t", target, "--replace", fmt.Sprintf("--partition=dt=20%d6-03-01", 7*day-5)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNightShift(t)
			for _, day := range []int{1, 2, 1} {
				n.run(command(n, n.dir+"/out.csv/", day)...).want(t, 0)
			}
		})
	}
}
