package cli

import (
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestResultSaysWhetherARetryCanHelp(t *testing.T) {
	p := newPipeUser(t)
	load := func(day, target string, flags ...string) ran {
		source := p.file("prices-"+day+".csv", numberedRows(2))
		return p.copy(append(flags, source, p.db+"/"+target, "--run-id="+target+day, "--logical-date="+day)...)
	}
	if retry, ok := load("2026-03-02", "replaced", "--replace").want(t, 0).object(t)["retry"]; ok {
		t.Errorf("a success has retry %v", retry)
	}
	load("2026-03-01", "replaced", "--replace").retries(t, 1, "not_needed")
	p.weft("", "status", "replaced2026-03-01", "-o", "json").retries(t, 1, "not_needed")

	// The old day may have keys that the newer one lacks, so it must not be skipped.
	load("2026-03-02", "upserted", "--upsert", "--key=id").want(t, 0)
	load("2026-03-01", "upserted", "--upsert", "--key=id").retries(t, 1, "cannot_help")

	// The client refuses another job under a run id, and so does the ledger.
	load("2026-03-02", "replaced", "--append").retries(t, 11, "cannot_help")
	load("2026-03-02", "replaced", "--append", "--state-dir", t.TempDir()).retries(t, 11, "cannot_help")
}

func TestOldDayKeepsALaterDayThatWasLoadedByHand(t *testing.T) {
	for _, mode := range [][]string{{"--replace"}, {"--upsert", "--key=id"}} {
		p := newPipeUser(t)
		load := func(day string, flags ...string) ran {
			source := p.file("prices-"+day+".csv", numberedRows(2))
			return p.copy(slices.Concat(mode, flags, []string{source, p.db + "/prices"})...)
		}
		load("2026-03-02").want(t, 0)
		load("2026-03-01", "--logical-date=2026-03-01").want(t, 1, "--allow-older")
		load("2026-03-01", "--logical-date=2026-03-01", "--allow-older").want(t, 0)
		load("2026-03-03", "--logical-date=2026-03-03").want(t, 0)
		load("2026-02-27").want(t, 0) // a person may go back

		load("2199-01-01").want(t, 0) // a wrong date does not stop the next night
		load("2026-03-04", "--logical-date="+time.Now().Add(time.Minute).Format(time.RFC3339)).want(t, 0)
	}
}

func TestOldDayKeepsALaterDayOfAnotherMode(t *testing.T) {
	for _, later := range [][]string{{"--slots=1"}, {"--append", "--logical-date=2026-03-02"}, {"--upsert", "--logical-date=2026-03-02"}} {
		p := newPipeUser(t)
		localJobs{t, p.home}.exec("CREATE TABLE prices (id integer PRIMARY KEY, name text)")
		load := func(file string, flags ...string) ran {
			return p.copy(append(flags, p.file(file, "id,name\n1,a\n"), "sqlite:"+p.home+"/db/prices", "--name=prices")...)
		}
		load("prices-2026-03-02.csv", later...).want(t, 0)
		load("prices-2026-03-01.csv", "--replace", "--logical-date=2026-03-01").want(t, 1, "E7009", "--allow-older")
		repair := load("prices-2026-03-01.csv", "--upsert", "--logical-date=2026-03-01")
		if later[0] == "--append" {
			repair.want(t, 0)
		} else {
			repair.want(t, 1, "E7009", "--allow-older")
		}
		load("all-prices.csv", "--replace", "--logical-date=2026-02-23").want(t, 0) // the date of a weekly task is that of its first day
	}
}

func TestOldDayIsFoundWhereverItsNameHasTheYear(t *testing.T) {
	for later, earlier := range map[string]string{"02.03.2026": "01.03.2026", "03-02-2026": "03-01-2026"} {
		p := newPipeUser(t)
		load := func(day, date string) ran {
			return p.copy(p.file("prices-"+day+".csv", numberedRows(2)), p.db+"/prices", "--replace", "--logical-date="+date)
		}
		load(later, "2026-03-02").want(t, 0)
		load(earlier, "2026-03-01").want(t, 1, "E7009", "--allow-older")
	}
}

func TestTwoSourcesUnderOneJobNameAreToldApart(t *testing.T) {
	p := newPipeUser(t)
	load := func(file, date, name string) ran {
		return p.copy(p.file(file, numberedRows(2)), p.db+"/orders", "--upsert", "--key=id", "--logical-date="+date, "--name="+name)
	}
	load("eu.csv", "2026-03-02", "orders").want(t, 0)
	load("us.csv", "2026-03-01", "orders").want(t, 1, "give each job its own --name")
	load("us.csv", "2026-03-01", "us").want(t, 0)
}

func TestRetryOfManyTablesIsThatOfTheMostHopeful(t *testing.T) {
	p := newPipeUser(t)
	load := func(day string, tables ...string) ran {
		for _, table := range tables {
			p.file(filepath.Join(day, table+".csv"), numberedRows(2))
		}
		return p.copy(filepath.Join(p.home, day), p.db, "--replace", "--name=shop", "--logical-date="+day)
	}
	load("2026-03-02", "b", "c").want(t, 0)
	old := load("2026-03-01", "b", "c", "d")
	old.retries(t, 1, "not_needed")
	if got := old.tables(t, "retry"); got != "b=not_needed c=not_needed d=<nil>" {
		t.Errorf("the tables have %s", got)
	}
}
