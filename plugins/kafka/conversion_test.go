//go:build long

package kafka

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestChangedTypeConvertsTheRowsOfEachTarget(t *testing.T) {
	for name, start := range typedTargets {
		t.Run(name, func(t *testing.T) { convertRows(t, start(t)) })
	}
}

// wantTexts fails unless the column n of a target has texts.
func (u user) wantTexts(to target) {
	u.t.Helper()
	for _, line := range u.lines(to.read...) {
		if !strings.Contains(line, `"n":"`) {
			u.t.Fatalf("n is no text in %s", line)
		}
	}
}

func convertRows(t *testing.T, to target) {
	u, l := newDatabaseUser(t, to), newLargeTable(t, 2)
	for id := range 5000 {
		l.put(id, id, fmt.Sprint("body", id))
	}
	u.does(l.sync(to.sync...)...)
	l.forget()
	l.touch(1, -1)
	l.typeOfN = "string"
	l.put(5000, "01067", "new")
	l.touch(2, "two")
	l.move(3, 5001)
	l.remove(4)
	old := l.rows[5]
	l.put(5, "dirty", "\x00")
	l.unsent[len(l.unsent)-1].Value = []byte(strings.Replace(string(l.unsent[len(l.unsent)-1].Value), `\u0000`, `\ud800`, 1))
	l.rows[5] = old
	u.says(3, "no UTF-8", l.sync(to.sync...)...)
	u.says(0, "rebuilt", append(l.sync(to.sync...), "--setting=errorLimit.record=1")...)
	l.wantIn(u, to.read...)
	u.wantTexts(to)

	l.touch(6, "six")
	u.says(0, "1 read", l.sync(to.sync...)...)
	l.forget()
	u.says(0, "rebuilt", append(l.sync(to.sync...), "--rebuild=*")...)
	l.wantIn(u, to.read...)
}

func TestValueThatCannotBeConvertedChangesNothing(t *testing.T) {
	to := typedTargets["iceberg"](t)
	u, l := newUser(t), newLargeTable(t, 1)
	l.typeOfN = "string"
	l.put(1, "1", "a")
	l.put(2, "two", "b")
	l.put(3, "three", "c")
	u.does(l.sync(to.sync...)...)
	before := u.lines(to.read...)
	l.forget()
	l.typeOfN = "int32"
	l.touch(2, 2)
	u.says(2, `the row {"id":"3"} has a value in the column "n"`, l.sync(to.sync...)...)
	wantSame(t, u.lines(to.read...), before)

	u.does(append(l.sync(to.sync...), "--column=n=cast(n as string)")...)
	l.wantIn(u, to.read...)
	l.touch(3, 3)
	u.does(l.sync(to.sync...)...)
	wantSame(t, u.lines(to.read...), []string{`{"id":1,"n":1,"body":"a"}`, `{"id":2,"n":2,"body":"b"}`, `{"id":3,"n":3,"body":"c"}`})
}

func TestKilledConversionLosesNoRow(t *testing.T) {
	for _, name := range []string{"postgresql", "iceberg"} {
		to := typedTargets[name](t)
		u, l, run := newDatabaseUser(t, to), newLargeTable(t, 1), newName()
		for id := range 100 {
			l.put(id, id, "old")
		}
		u.does(l.sync(to.sync...)...)
		before := u.lines(to.read...)
		l.forget()
		l.typeOfN = "string"
		l.touch(1, "one")
		sync := l.sync(to.sync...)
		u.Hold(t)
		held := u.start(append(sync, "--run-id", run, "--slots=2")...)
		held.Until(t, rig.Timeout, "the rows of the target", func(context.Context) error {
			if status := u.start("status", run, "-o", "json").Wait(t).Stdout; !strings.Contains(status, `"rows_read":101`) {
				return errors.New(status)
			}
			return nil
		})
		held.Kill(t)
		u.Release(t)
		wantSame(t, u.lines(to.read...), before)
		if name == "iceberg" {
			sync = []string{"resume", run}
		}
		u.does(sync...)
		l.wantIn(u, to.read...)
	}
}
