package tablefiles

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

const secret = "ann@example.org\n"

// secretsBelow returns the files below a folder that have the secret, also hidden ones.
func (w *world) secretsBelow(dir string) (found []string) {
	w.t.Helper()
	entries, err := w.fs.List(w.t.Context(), dir)
	w.must(err)
	for _, e := range entries {
		if name := path.Join(dir, e.Name); e.Dir {
			found = append(found, w.secretsBelow(name)...)
		} else if w.get(name) == secret {
			found = append(found, name)
		}
	}
	return found
}

func (w *world) wantSecrets(want ...string) {
	w.t.Helper()
	if got := w.secretsBelow("/t"); !slices.Equal(got, want) {
		w.t.Errorf("the old rows are in %q, want %q", got, want)
	}
}

// succeed is the end of a run that was planned after all files were written.
func (w *world) succeed(c *WriterConfig, ops []plugins.Op, transforms bool) {
	w.t.Helper()
	wr := w.writer(c)
	wr.Transforms, wr.Planned = transforms, time.Now().Add(time.Hour)
	w.must(wr.DiscardReplaced(w.t.Context(), ops))
}

func overwrite(c *WriterConfig) { c.WriteMode = "overwrite" }

// closedParents are the ways in which files cannot leave /t/out.
var closedParents = map[string][]faulty.Rule{
	"open parent":         nil,
	"no permission":       {{Kinds: []faulty.Kind{faulty.Mkdir}, Name: ".weft-replaced-*", Err: fs.ErrPermission}},
	"another file system": {{Match: func(op faulty.Op) bool { return strings.HasPrefix(op.To, "/t/.weft-replaced-") }, Err: fsys.ErrUnsupported}},
}

func TestReplacedFilesOutlastTheCommitAndNotTheRun(t *testing.T) {
	for name, rules := range closedParents {
		for _, single := range []string{"", "a.csv"} {
			t.Run(name+" "+single, func(t *testing.T) {
				for stop, isLast := 0, false; !isLast; stop++ {
					w := newWorld(t)
					w.put("/t/out/a.csv", secret)
					w.fs = faulty.Wrap(w.fs, rules...)
					c := w.config("/t/out", func(c *WriterConfig) { c.WriteMode, c.SingleFile = "overwrite", single })
					ops := w.planOf(c, w.units(c))
					isLast = stop == len(ops)
					for _, op := range ops[:stop] {
						w.must(w.writer(c).Apply(t.Context(), op))
					}
					w.must(w.writer(c).CheckCommit(t.Context(), ops))
					w.repeat(c, ops)
					if all, inside := w.secretsBelow("/t"), w.secretsBelow("/t/out"); len(all) != 1 || (len(inside) == 0) != (rules == nil) {
						t.Fatalf("after a stop at %d the old rows are in %q", stop, all)
					}
					w.succeed(c, ops, false)
					w.wantSecrets()
					if entries, err := w.fs.List(t.Context(), "/t"); err != nil || len(entries) != 1 || !slices.Equal(w.rows("/t/out"), eight) {
						t.Fatalf("after a stop at %d the parent has %v, %v, and the target %q", stop, entries, err, w.rows("/t/out"))
					}
				}
			})
		}
	}
}

func TestLeftoversOfEarlierRunsLeaveTheTarget(t *testing.T) {
	const moved = "/t/.weft-replaced-out/.weft-old/replaced/a"
	for name, c := range map[string]struct {
		left               []string
		single             string
		transforms, closed bool
		want               []string
	}{
		"a backup of 0.5.0":                {left: []string{"replaced/a"}, want: []string{moved}},
		"a backup and a mask":              {left: []string{"replaced/a"}, transforms: true},
		"a backup and a closed parent":     {left: []string{"replaced/a"}, closed: true},
		"a backup beside a single file":    {left: []string{"replaced/a"}, single: "b.csv", want: []string{moved}},
		"a killed commit":                  {left: []string{"replaced/a", "g1/0-1/000000"}, want: []string{moved}},
		"a failed run":                     {left: []string{"g1/0-1/000000"}, want: []string{"/t/out/.weft-old/g1/0-1/000000"}},
		"a failed run and a mask":          {left: []string{"g1/0-1/000000"}, transforms: true},
		"a run that may have another file": {left: []string{"g1/0-1/000000"}, transforms: true, single: "b.csv", want: []string{"/t/out/.weft-old/g1/0-1/000000"}},
		"the lists of a switch":            {left: []string{"replaced/0123456789ab.json"}, transforms: true, want: []string{"/t/out/.weft-old/replaced/0123456789ab.json"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			for _, left := range c.left {
				w.put("/t/out/.weft-old/"+left, secret)
			}
			if c.closed {
				w.fs = faulty.Wrap(w.fs, closedParents["no permission"]...)
			}
			config := w.config("/t/out", func(config *WriterConfig) { config.WriteMode, config.SingleFile = "overwrite", c.single })
			w.succeed(config, w.commit(config, w.units(config)), c.transforms)
			w.wantSecrets(c.want...)
			if slices.Contains(c.want, moved) {
				w.run = "old"
				w.must(w.writer(config).Clean(t.Context(), []plugins.Op{{Do: "mkdir", Data: []byte(`{"to":"/t/out/.weft-old/replaced"}`)}}))
				w.wantSecrets()
			}
		})
	}
}

func TestMaskSparesARunThatStillWrites(t *testing.T) {
	w := newWorld(t)
	c := w.config("/t/out", overwrite)
	w.put("/t/out/.weft-other/g1/0-1/000000", secret)
	ops := w.commit(c, w.units(c))
	wr := w.writer(c)
	wr.Transforms, wr.Planned = true, time.Now().Add(-time.Hour)
	w.must(wr.DiscardReplaced(t.Context(), ops))
	w.wantSecrets("/t/out/.weft-other/g1/0-1/000000")
}

func TestTakenOverFilesStayOnlyOutside(t *testing.T) {
	for name, rules := range closedParents {
		for _, transforms := range []bool{false, true} {
			w := newWorld(t)
			w.put("/t/out/a", secret)
			w.fs = faulty.Wrap(w.fs, rules...)
			c := w.config("/t/out", func(c *WriterConfig) { c.WriteMode, c.Sync = "sync", rowsync.Settings{TakeOver: true} })
			w.succeed(c, w.commit(c, w.units(c)), transforms)
			if name == "open parent" && !transforms {
				w.wantSecrets("/t/.weft-replaced-out/.weft-run-1/replaced/a")
			} else {
				w.wantSecrets()
			}
		}
	}
}

func TestPatternsDoNotMatchSealedFiles(t *testing.T) {
	w := newWorld(t)
	sealed := w.units(w.config("/t/out", func(c *WriterConfig) { c.FileType = "parquet" }))[0].Files[0].Path
	if path.Ext(sealed) != "" {
		t.Errorf("the sealed file is %s", sealed)
	}
}

func TestAbortRemovesAnUnusedBackup(t *testing.T) {
	w := newWorld(t)
	w.put("/t/out/a", secret)
	c := w.config("/t/out", overwrite)
	w.planOf(c, w.units(c))
	w.must(w.writer(c).Abort(t.Context()))
	if entries, err := w.fs.List(t.Context(), "/t"); err != nil || len(entries) != 1 {
		t.Errorf("the parent has %v, %v", entries, err)
	}
	w.wantSecrets("/t/out/a")
}
