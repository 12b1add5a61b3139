package clean

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// staging is a staging folder in memory whose clock the test sets.
type staging struct {
	checkpoint.Root
	now    time.Time
	live   map[string]bool
	report Report // of the last clean
}

func newStaging() *staging {
	s := &staging{now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), live: map[string]bool{}}
	s.Root = checkpoint.Root{Dir: "/user/ann/.weft", FS: mem.New(mem.Options{Leases: true, Now: func() time.Time { return s.now }})}
	return s
}

// run makes a run folder that was last changed so many days ago.
func (s *staging) run(t *testing.T, id string, daysAgo int, state job.State, program string) checkpoint.Folder {
	t.Helper()
	now := s.now
	defer func() { s.now = now }()
	s.now = now.AddDate(0, 0, -daysAgo)
	f := s.Run(id)
	err := f.Create(t.Context())
	if state != "" {
		err = errors.Join(err, f.PutResult(t.Context(), &job.Result{RunID: id, State: state}))
	}
	if program != "" {
		err = errors.Join(err, f.PutBinary(t.Context(), checkpoint.Binary{URI: "hdfs://ns1/user/ann/.weft/bin/" + hash(program) + "/weft"}))
	}
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// hash is the name of a program's folder.
func hash(program string) string { return fmt.Sprintf("%064x", program) }

func (s *staging) program(t *testing.T, name string, daysAgo int) {
	t.Helper()
	now := s.now
	defer func() { s.now = now }()
	s.now = now.AddDate(0, 0, -daysAgo)
	dir := s.Dir + "/bin/" + hash(name)
	err := fsys.MkdirAll(t.Context(), s.FS, dir, 0o700)
	if err = errors.Join(err, fsys.WriteFileExclusive(t.Context(), s.FS, dir+"/weft", []byte("a program"), 0o700)); err != nil {
		t.Fatal(err)
	}
}

// scriptedLeftovers says the same of every run but those refused.
type scriptedLeftovers struct{ refused map[string]string }

func (r scriptedLeftovers) Clean(_ context.Context, run string, _ checkpoint.Folder) ([]Item, error) {
	if why := r.refused[run]; why != "" {
		return nil, errors.New(why)
	}
	return nil, nil
}

// clean returns what was removed and kept, in words.
func (s *staging) clean(t *testing.T, yes bool, left leftovers) (removed, kept []string) {
	t.Helper()
	c := &cleaner{root: s.Root, yes: yes, now: s.now, left: left,
		site: siteconf.Clean{Runs: jsonconfig.Duration(7 * 24 * time.Hour), Binaries: jsonconfig.Duration(14 * 24 * time.Hour)},
		hold: func(_ context.Context, run string) (string, io.Closer, error) {
			if s.live[run] {
				return "application_1_0001", nil, nil
			}
			return "", nil, nil
		}}
	if err := c.clean(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.report = c.report
	words := func(list []Item) (words []string) {
		for _, it := range list {
			words = append(words, strings.TrimPrefix(it.Path, s.Dir+"/"))
		}
		return words
	}
	return words(c.report.Removed), words(c.report.Kept)
}

func (s *staging) has(t *testing.T, name string) bool {
	t.Helper()
	_, err := s.FS.Stat(t.Context(), s.Dir+"/"+name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return err == nil
}

func TestCleanRuns(t *testing.T) {
	s := newStaging()
	s.run(t, "old", 30, job.StateSucceeded, "")
	s.run(t, "young", 3, job.StateSucceeded, "")
	s.run(t, "living", 30, "", "x")
	s.live["living"] = true
	s.run(t, "resumed", 30, job.StateFailed, "x") // failed long ago, lives again
	s.live["resumed"] = true
	s.run(t, "died", 30, "", "x") // ended without a word
	s.run(t, "committing", 30, job.StateFailed, "")
	left := scriptedLeftovers{refused: map[string]string{"committing": "its commit has begun"}}

	for _, yes := range []bool{false, true} {
		removed, kept := s.clean(t, yes, left)
		if diff := cmp.Diff([]string{"runs/died", "runs/old"}, removed); diff != "" {
			t.Errorf("yes %v, removed:\n%s", yes, diff)
		}
		if diff := cmp.Diff([]string{"runs/committing", "runs/living", "runs/resumed"}, kept); diff != "" {
			t.Errorf("yes %v, kept:\n%s", yes, diff)
		}
		if s.report.Young != 1 || s.report.DryRun == yes {
			t.Errorf("yes %v: %+v", yes, s.report)
		}
		for run, stays := range map[string]bool{"old": !yes, "died": !yes, "young": true, "living": true, "resumed": true, "committing": true} {
			if s.has(t, "runs/"+run) != stays {
				t.Errorf("yes %v: run %s stays: %v", yes, run, !stays)
			}
		}
	}
}

func TestCleanPrograms(t *testing.T) {
	s := newStaging()
	for name, days := range map[string]int{"unused": 20, "fresh": 2, "needed": 20, "ofold": 20} {
		s.program(t, name, days)
	}
	s.run(t, "a", 1, job.StateSucceeded, "needed")
	s.run(t, "b", 30, job.StateSucceeded, "ofold")
	if err := fsys.MkdirAll(t.Context(), s.FS, s.Dir+"/bin/somebody-elses", 0o700); err != nil {
		t.Fatal(err)
	}
	// A submission that has a folder and not yet said which program it uses.
	s.run(t, "submitting", 0, "", "")
	if removed, _ := s.clean(t, false, scriptedLeftovers{}); len(removed) != 1 {
		t.Errorf("while a run is being submitted: %v", removed)
	}
	s.run(t, "submitting", 0, "", "needed")
	removed, kept := s.clean(t, true, scriptedLeftovers{})
	if diff := cmp.Diff([]string{"runs/b", "bin/" + hash("ofold"), "bin/" + hash("unused")}, sorted(removed)); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]string{"bin/" + hash("needed")}, kept); diff != "" {
		t.Error(diff)
	}
	if !s.has(t, "bin/somebody-elses") || s.has(t, "bin/"+hash("unused")) {
		t.Error("the wrong folder of bin is gone")
	}
}

// sorted puts programs, whose order is that of their hashes, into that of the
// names they were made of.
func sorted(list []string) []string {
	if len(list) == 3 && list[1] == "bin/"+hash("unused") {
		list[1], list[2] = list[2], list[1]
	}
	return list
}

func TestCleanNothing(t *testing.T) {
	if removed, kept := newStaging().clean(t, true, scriptedLeftovers{}); len(removed)+len(kept) > 0 {
		t.Errorf("%v, %v", removed, kept)
	}
}

// A commit that has begun is somebody's only copy of the rows.
func TestCleanKeepsACommit(t *testing.T) {
	s := newStaging()
	f := s.run(t, "half", 30, job.StateFailed, "")
	if err := f.PutCommit(t.Context(), f.Dir, &checkpoint.Commit{}); err != nil {
		t.Fatal(err)
	}
	left := &TargetCleaner{Removes: true}
	found, err := left.Clean(t.Context(), "half", f)
	if len(found) > 0 || err == nil || !strings.Contains(err.Error(), "commit has begun") {
		t.Errorf("%v, %v", found, err)
	}
}
