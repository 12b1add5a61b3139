package cli

import (
	"os"
	"strings"
	"testing"
	"time"
)

const (
	onePayment  = "id,amount\n1,1.50\n"
	countOfRows = "SELECT count(*) FROM t"
	rowsTwice   = "the same rows twice"
)

func TestSameFileIsNotAppendedAgain(t *testing.T) {
	d := newDesk(t)
	night := func(text string, flags ...string) ran {
		return d.copy(append([]string{d.arrived("pay.csv", text), d.table("t"), "--append"}, flags...)...)
	}
	night(onePayment).want(t, 0)
	refused := night(onePayment).want(t, 1, rowsTwice)
	d.command("resume", askedRun(t, refused)).want(t, 1, rowsTwice)
	d.answers(refused, "load")
	night(onePayment).want(t, 0, "1 written")
	night(onePayment, "--run-id=third").want(t, 0, "1 written")
	d.has(countOfRows, "3")

	d.answers(night(onePayment).want(t, 1, "run third"), "always-skip")
	night(onePayment).want(t, 0, "run third has appended the same files; nothing was moved")
	const next = "id,amount\n2,1.50\n"
	night(next).want(t, 0).times(t, 0, "nothing was moved")
	night(next).want(t, 0, "nothing was moved")
	d.has(countOfRows, "4")
}

func TestSameFileMayAlwaysBeAppended(t *testing.T) {
	d := newDesk(t)
	night := func() ran {
		return d.copy(d.arrived("pay.csv", onePayment), d.path("out")+"/", "--format=csv", "--append")
	}
	night().want(t, 0)
	d.answers(night().want(t, 1, rowsTwice), "always-load")
	night().want(t, 0, "1 written")
	night().want(t, 0, "1 written")
}

func TestHarmlessAppendsOfOneFileAreQuiet(t *testing.T) {
	d := newDesk(t, "CREATE TABLE t (id INTEGER, amount REAL, day TEXT)")
	night := func(text string, flags ...string) {
		t.Helper()
		d.copy(append([]string{d.arrived("pay.csv", text), d.table("t"), "--append"}, flags...)...).want(t, 0)
	}
	night(onePayment)
	if _, err := d.db.ExecContext(t.Context(), "DELETE FROM t"); err != nil {
		t.Fatal(err)
	}
	night(onePayment)
	for _, day := range []string{"2026-03-01", "2026-03-02"} {
		night(onePayment, "--column=day='"+day+"'")
	}
	for _, day := range []string{"2026-03-03", "2026-03-04"} {
		night(onePayment, "--partition=day="+day)
	}
	night("id,amount\n")
	night("id,amount\n")
	d.has(countOfRows, "5")
}

func TestLargeFileIsKnownByItsTime(t *testing.T) {
	d := newDesk(t)
	path := d.arrived("notes.csv", "id,note\n"+strings.Repeat("1,"+strings.Repeat("x", 1<<16)+"\n", 130))
	night := func() ran { return d.copy(path, d.table("t"), "--append") }
	night().want(t, 0)
	night().want(t, 1, rowsTwice)
	later := time.Now().Add(-time.Minute)
	if err := os.Chtimes(path, later, later); err != nil {
		t.Fatal(err)
	}
	night().want(t, 0, "130 written")
}
