package sync

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

var storedTables = []syncrig.StoredCase{syncrig.Created, syncrig.TakenOver, syncrig.ByColumn, syncrig.Marked, syncrig.Large}

func TestSyncContinuesRelease040InSQLite(t *testing.T) { continueInSQLite(t, syncrig.Release040) }
func TestSyncContinuesRelease050InSQLite(t *testing.T) { continueInSQLite(t, syncrig.Release050) }
func TestSyncContinuesRelease060InSQLite(t *testing.T) { continueInSQLite(t, syncrig.Release060) }
func TestSyncContinuesRelease070InSQLite(t *testing.T) { continueInSQLite(t, syncrig.Release070) }
func TestSyncContinuesRelease080InSQLite(t *testing.T) { continueInSQLite(t, syncrig.Release080) }
func TestSyncContinuesRelease090InSQLite(t *testing.T) { continueInSQLite(t, syncrig.Release090) }

func continueInSQLite(t *testing.T, release syncrig.Release) {
	release.Continue(t, &dbrig.Program, "sqlite", storedSQLite, storedTables...)
}

func TestSyncContinuesRelease040OnServers(t *testing.T) {
	continueOnServers(t, syncrig.Release040, storedTables...)
}

func TestSyncContinuesRelease050OnServers(t *testing.T) {
	continueOnServers(t, syncrig.Release050, append([]syncrig.StoredCase{syncrig.Migrated}, storedTables...)...)
}

func TestSyncContinuesRelease060OnServers(t *testing.T) {
	continueOnServers(t, syncrig.Release060, append([]syncrig.StoredCase{syncrig.Migrated}, storedTables...)...)
}

func continueOnServers(t *testing.T, release syncrig.Release, cases ...syncrig.StoredCase) {
	for _, system := range []string{"mariadb", "postgresql"} {
		t.Run(system, func(t *testing.T) {
			release.Continue(t, &dbrig.Program, system, func(t *testing.T, _ string) syncrig.StoredTarget {
				d := dbrig.Systems[system](t)
				target := storedTarget(d, d.URL()+"/t", "--writer", "password=file:"+rig.File(t, "password", "test"))
				target.Save = func() (records, rows string) { return syncrig.SaveTables(d) }
				target.Restore = func(records, rows string) { syncrig.RestoreTables(d, records, rows) }
				return target
			}, cases...)
		})
	}
}

func TestSyncContinuesRelease040InFiles(t *testing.T) { continueInFiles(t, syncrig.Release040) }
func TestSyncContinuesRelease050InFiles(t *testing.T) { continueInFiles(t, syncrig.Release050) }
func TestSyncContinuesRelease060InFiles(t *testing.T) { continueInFiles(t, syncrig.Release060) }
func TestSyncContinuesRelease070InFiles(t *testing.T) { continueInFiles(t, syncrig.Release070) }
func TestSyncContinuesRelease080InFiles(t *testing.T) { continueInFiles(t, syncrig.Release080) }
func TestSyncContinuesRelease090InFiles(t *testing.T) { continueInFiles(t, syncrig.Release090) }

func continueInFiles(t *testing.T, release syncrig.Release) {
	for kind, name := range map[string]string{"folder": "out", "file": "out/t.csv"} {
		t.Run(kind, func(t *testing.T) {
			release.Continue(t, &dbrig.Program, kind, storedFiles(name), syncrig.Created, syncrig.TakenOver, syncrig.Large)
		})
	}
}

func TestSyncContinuesRelease040RunsIntoSQLite(t *testing.T) {
	continueRunsIntoSQLite(t, syncrig.Release040)
}
func TestSyncContinuesRelease050RunsIntoSQLite(t *testing.T) {
	continueRunsIntoSQLite(t, syncrig.Release050)
}
func TestSyncContinuesRelease060RunsIntoSQLite(t *testing.T) {
	continueRunsIntoSQLite(t, syncrig.Release060)
}
func TestSyncContinuesRelease070RunsIntoSQLite(t *testing.T) {
	continueRunsIntoSQLite(t, syncrig.Release070)
}
func TestSyncContinuesRelease080RunsIntoSQLite(t *testing.T) {
	syncrig.Release080.Continue(t, &dbrig.Program, "sqlite", storedSQLite, syncrig.WithoutNewStarts(runsIntoSQLite())...)
}
func TestSyncContinuesRelease090RunsIntoSQLite(t *testing.T) {
	syncrig.Release090.Continue(t, &dbrig.Program, "sqlite", storedSQLite, syncrig.WithoutNewStarts(runsIntoSQLite())...)
}

func continueRunsIntoSQLite(t *testing.T, release syncrig.Release) {
	release.Continue(t, &dbrig.Program, "sqlite", storedSQLite, runsIntoSQLite()...)
}

func runsIntoSQLite() []syncrig.StoredCase {
	noted := syncrig.Moment{Name: "in-commit", Point: "sync.close.data.after", Skip: 3}
	moments := []syncrig.Moment{syncrig.InUnit, syncrig.BeforeCommit, syncrig.CommitPlanned, noted, syncrig.CommitDone}
	return slices.Concat(syncrig.Unfinished(moments...),
		syncrig.UnfinishedByColumn(moments...), syncrig.UnfinishedFirst(syncrig.BeforeCommit, syncrig.CommitPlanned))
}

func TestSyncContinuesRelease040RunsIntoAFolder(t *testing.T) {
	continueRunsIntoAFolder(t, syncrig.Release040)
}
func TestSyncContinuesRelease050RunsIntoAFolder(t *testing.T) {
	continueRunsIntoAFolder(t, syncrig.Release050)
}
func TestSyncContinuesRelease060RunsIntoAFolder(t *testing.T) {
	continueRunsIntoAFolder(t, syncrig.Release060)
}
func TestSyncContinuesRelease070RunsIntoAFolder(t *testing.T) {
	continueRunsIntoAFolder(t, syncrig.Release070)
}
func TestSyncContinuesRelease080RunsIntoAFolder(t *testing.T) {
	continueRunsIntoAFolder(t, syncrig.Release080)
}
func TestSyncContinuesRelease090RunsIntoAFolder(t *testing.T) {
	continueRunsIntoAFolder(t, syncrig.Release090)
}

func continueRunsIntoAFolder(t *testing.T, release syncrig.Release) {
	oldAndNewFiles := syncrig.Moment{Name: "in-commit", Point: "sync.rename.replaced.before"}
	release.Continue(t, &dbrig.Program, "folder", storedFiles("out"), syncrig.Unfinished(
		syncrig.InUnit, syncrig.BeforeCommit, syncrig.CommitPlanned, oldAndNewFiles, syncrig.CommitDone)...)
}

func TestCopyContinuesRelease050(t *testing.T) { continueCopies(t, syncrig.Release050, killedReplaces) }
func TestCopyContinuesRelease060(t *testing.T) { continueCopies(t, syncrig.Release060, killedReplaces) }
func TestCopyContinuesRelease070(t *testing.T) { continueCopies(t, syncrig.Release070, killedReplaces) }
func TestCopyContinuesRelease080(t *testing.T) {
	continueCopies(t, syncrig.Release080, syncrig.WithoutNewStarts(killedReplaces))
}
func TestCopyContinuesRelease090(t *testing.T) {
	continueCopies(t, syncrig.Release090, syncrig.WithoutNewStarts(killedReplaces))
}

var killedReplaces = syncrig.UnfinishedReplace(
	syncrig.Moment{Name: "commit-planned", Point: "copy.rename.commit.after"},
	syncrig.Moment{Name: "before-removal", Point: "copy.rename.replaced.before"},
	syncrig.Moment{Name: "after-removal", Point: "copy.rename.replaced.after"})

func continueCopies(t *testing.T, release syncrig.Release, replaces []syncrig.StoredCase) {
	t.Run("sqlite", func(t *testing.T) {
		release.Continue(t, &dbrig.Program, "sqlite", storedSQLite, syncrig.Copied, syncrig.Increment, syncrig.DirtyRows)
	})
	t.Run("folder", func(t *testing.T) {
		release.Continue(t, &dbrig.Program, "folder", storedFiles("out"), append(slices.Clone(replaces), syncrig.Increment)...)
	})
}

func TestNewRunsFollowKilledRunsOfRelease080(t *testing.T) { followKilledRuns(t, syncrig.Release080) }
func TestNewRunsFollowKilledRunsOfRelease090(t *testing.T) { followKilledRuns(t, syncrig.Release090) }

// A new run cannot see the killed process of another machine, so it waits until the lease in the ledger has ended.
// The cases wait at the same time.
func followKilledRuns(t *testing.T, release syncrig.Release) {
	var cases sync.WaitGroup
	for _, c := range syncrig.NewStarts(runsIntoSQLite()) {
		cases.Go(func() { release.Continue(t, &dbrig.Program, "sqlite", storedSQLite, c) })
	}
	for _, c := range syncrig.NewStarts(killedReplaces) {
		cases.Go(func() { release.Continue(t, &dbrig.Program, "folder", storedFiles("out"), c) })
	}
	cases.Wait()
}

func storedFiles(name string) func(*testing.T, string) syncrig.StoredTarget {
	return func(t *testing.T, dir string) syncrig.StoredTarget {
		return syncrig.StoredTarget{
			Args:       []string{syncrig.WorkingFolder + "/" + name},
			IsReplaced: true,
			Fill: func() {
				dbrig.Must(0, os.MkdirAll(dir+"/out", 0o755))(t)
				text, err := os.ReadFile(dir + "/out/t.csv")
				if err != nil {
					text = []byte("id,v,at\n")
				}
				dbrig.Must(0, os.WriteFile(dir+"/out/t.csv", append(text, "9,foreign,\n"...), 0o644))(t)
			},
			Read: func() (rows []string) {
				for _, file := range dbrig.Must(filepath.Glob(dir + "/out/*.csv"))(t) {
					_, body, _ := strings.Cut(string(dbrig.Must(os.ReadFile(file))(t)), "\n")
					for line := range strings.Lines(body) {
						rows = append(rows, strings.Join(strings.Split(line, ",")[:2], "="))
					}
				}
				return rows
			},
		}
	}
}

func storedSQLite(t *testing.T, dir string) syncrig.StoredTarget {
	d := &dbrig.Database{T: t, Query: dbrig.QueryOf(t, "sqlite", dir+"/target.db")}
	return storedTarget(d, "sqlite:"+syncrig.WorkingFolder+"/target.db/t")
}

func storedTarget(d *dbrig.Database, args ...string) syncrig.StoredTarget {
	return syncrig.StoredTarget{
		Args: args,
		Fill: func() {
			d.Exec("CREATE TABLE t (id bigint PRIMARY KEY, v text, at timestamp(6) NULL)",
				"INSERT INTO t (id, v) VALUES (9, 'foreign')")
		},
		Read: func() (rows []string) {
			for _, row := range dbrig.Must(d.Query("SELECT * FROM t"))(d.T) {
				if isMarked := len(row) > 3 && row[3] != nil; !isMarked {
					rows = append(rows, *row[0]+"="+*row[1])
				}
			}
			return rows
		},
	}
}
