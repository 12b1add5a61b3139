package synctest

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Suite describes one kind of target.
type Suite struct {
	// Program is the path of weft, or of a program that passes the plugin to cli.Main.
	Program string
	// Plugin has the URLs of the target. The suite only asks it for its abilities, without I/O.
	Plugin plugins.Plugin
	// NewTarget returns a target that is missing or empty. Each case calls it once.
	NewTarget func(t *testing.T) Target
}

// Target is one table, index, folder or file.
type Target struct {
	// Args are its URL, and then the flags that each command needs.
	Args []string
	// Env is added to an environment that has only PATH and HOME.
	Env []string
	// Read returns its rows as "id=v", in any order. It leaves out those with a value in deleted_at. No v is NULL.
	Read func() []string
	// Fill adds the row 9=foreign without weft. It creates a missing target.
	Fill func()
}

// Check runs each case as a subtest.
func Check(t *testing.T, s Suite) {
	registry, err := plugins.NewRegistry(s.Plugin)
	if err != nil {
		t.Fatal(err)
	}
	info, err := job.SyncInfoOf(registry, s.Plugin)
	if err != nil || !info.IsOn || info.WithKey == "" {
		t.Fatalf("%s needs URLs with the mode LoadSync, and a writer that fills TargetInfo.Sync: %v", s.Plugin.Name, err)
	}
	run := func(name string, prove func(*user)) {
		t.Run(name, func(t *testing.T) { prove(newUser(t, s, info.SyncAbilities)) })
	}
	run("changes and mass deletes", (*user).proveChanges)
	run("dirty row", (*user).proveDirtyRow)
	run("no key", (*user).proveKeyless)
	if info.ChangesRows() {
		run("marked and kept rows", (*user).proveMarks)
	} else {
		run("no single changes", (*user).proveNoSingleChanges)
	}
	if info.FollowsColumn() {
		run("by a column", (*user).proveByColumn)
	} else {
		run("not by a column", (*user).proveNoColumn)
	}
	run("foreign rows", (*user).proveTakeOver)
	run("second source", (*user).proveSecondSource)
	run("full copy", (*user).proveFullCopy)
	run("archive", (*user).proveArchive)
	run("overtaken run", (*user).proveOvertaken)
	if info.ListFiles != nil {
		run("foreign files during the run", (*user).proveLateForeignFiles)
	}
}
