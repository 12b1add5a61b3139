package cli

import (
	"os"
	"slices"
	"testing"
)

const cleansAtOnce = "-Dclean.runs=0s"

func (n *nights) wantRunFolders(want ...string) {
	n.t.Helper()
	entries, err := os.ReadDir(n.dir + "/state/runs")
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	if err != nil || !slices.Equal(got, want) {
		n.t.Errorf("the run folders are %q, want %q: %v", got, want, err)
	}
}

func TestCleanedRunIsNotLoadedTwice(t *testing.T) {
	t.Parallel()
	for _, source := range []string{"/t", ""} {
		n := newNights(t)
		load := func(run string, flags ...string) ran {
			return weftAt(t, n.dir, nil, append([]string{"copy", "sqlite://" + n.dir + "/shop.db" + source, n.dir + "/out/", "--append", "--format=csv",
				"--state-dir", n.dir + "/state", "--run-id", run, "-Dclean.auto=true", cleansAtOnce}, flags...)...)
		}
		load("monday").want(t, 0)
		load("tuesday").want(t, 0, "has cleaned 1 old run")
		n.wantRunFolders("tuesday")

		load("monday").want(t, 0, "nothing was moved this time")
		load("tuesday").want(t, 0, "nothing was moved this time")
		n.wantRows("out", 4000)

		// Each cleared task replaces the files of the run before it.
		for i, key := range []string{"cleared", "cleared again"} {
			n.change("DELETE FROM t WHERE id > (SELECT max(id) - 100 FROM t)")
			load("monday", "--again", key).want(t, 0)
			n.wantRows("out", 3900-100*i)
			load("tuesday").want(t, 0, "has cleaned 1 old run")
		}
	}
}

func TestJobCleansOnlyItsOwnRuns(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	run := func(command, name, run string, flags ...string) ran {
		return weftAt(t, n.dir, nil, append([]string{command, "sqlite://" + n.dir + "/shop.db/t", n.dir + "/" + command + name + "/", "--format=csv",
			"--name", name, "--state-dir", n.dir + "/state", "--run-id", run, "-Dclean.auto=true"}, flags...)...)
	}
	run("sync", "other", "other").want(t, 0)
	run("copy", "shop", "failed", "--append", "--column=broken=cast(day as int)").want(t, 3)
	run("sync", "shop", "monday").want(t, 0)
	run("sync", "shop", "tuesday").want(t, 0)
	n.wantRunFolders("failed", "monday", "other", "tuesday")

	run("sync", "shop", "wednesday", cleansAtOnce).want(t, 0, "has cleaned 2 old runs")
	run("copy", "shop", "thursday", "--append", cleansAtOnce).want(t, 0, "keeps the old run failed")
	n.wantRunFolders("failed", "other", "thursday", "wednesday")
	run("sync", "shop", "monday").want(t, 0, "nothing was moved this time")
}
