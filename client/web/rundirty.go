package web

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"mime"
	"net/http"
	"path/filepath"

	"github.com/weft-hadoop/weft/client/internal/dirtyrows"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// dirtyTable has the groups of one table. Its name is empty in a run with one table.
type dirtyTable struct {
	Name   string
	Rows   int64
	Groups []dirtyrows.Group
	// IsSynced says that the rows cannot be replayed, because the next sync would undo that.
	IsSynced bool
}

// dirtyView is the page of the dirty rows.
type dirtyView struct {
	shownRun
	Total  int64
	Tables []*dirtyTable
	Pager  pager
	// Replay is the folder of the first replay, if there is one.
	Replay string
	text   func(key string, args ...any) string
}

// Explain says in words what a code means; nothing for the code of another module.
func (v dirtyView) Explain(code plugins.RowCode) string {
	if key := "dirty.code." + string(code); v.text(key) != key {
		return v.text(key)
	}
	return ""
}

func (c *call) dirtyPage() error {
	run, err := c.shownRun()
	if err != nil {
		return err
	}
	groups, err := dirtyrows.Groups(c.ctx, run.WithTable(c.r.URL.Query().Get("table")))
	if err != nil {
		return err
	}
	var tables []*dirtyTable
	byName, total := map[string]*dirtyTable{}, int64(0)
	for _, g := range groups {
		t := byName[g.Table]
		if t == nil {
			t = &dirtyTable{Name: g.Table}
			byName[g.Table], tables = t, append(tables, t)
		}
		t.Rows, t.Groups, total = t.Rows+g.Rows, append(t.Groups, g), total+g.Rows
	}
	data := dirtyView{shownRun: run, Total: total, text: c.text}
	if _, err := c.jobs.Lstat(replayFolder(run.Run)); err == nil {
		data.Replay = replayFolder(run.Run)
	}
	data.Tables, data.Pager = pageOf(c, tables, 20)
	for _, t := range data.Tables {
		canReplay, err := dirtyrows.CanReplay(c.ctx, run.WithTable(t.Name))
		t.IsSynced = err == nil && !canReplay // after an error the button tells the cause
	}
	return c.page(view{Title: c.text("course.dirty"), Section: "runs", Template: "dirty", Data: data})
}

// selectedDirty returns the run for the table of a request, and the options for its group.
func (c *call) selectedDirty() (*runhandle.Run, dirtyrows.Options, error) {
	query := c.r.URL.Query()
	o := dirtyrows.Options{Code: plugins.RowCode(query.Get("code"))}
	if query.Has("column") {
		o.Column = new(query.Get("column"))
	}
	run, err := c.shownRun()
	if err != nil {
		return nil, o, err
	}
	return run.WithTable(query.Get("table")), o, nil
}

// shownDirtyRow is a dirty row with its values in the order of the source.
type shownDirtyRow struct {
	*dirty.Row
	Values []shownValue
}

type shownValue struct {
	Column string
	Text   *string // nil for NULL
}

func valuesOf(row *dirty.Row) (values []shownValue) {
	members := json.NewDecoder(bytes.NewReader(row.Value))
	for _, err := members.Token(); err == nil && members.More(); {
		name, _ := members.Token() // Decode fails too if this does
		value := shownValue{Column: fmt.Sprint(name)}
		if err = members.Decode(&value.Text); err == nil {
			values = append(values, value)
		}
	}
	return values
}

// dirtyRows shows the first rows of a group, with their values.
func (c *call) dirtyRows() error {
	run, o, err := c.selectedDirty()
	if err != nil {
		return err
	}
	o.Limit = 20
	found, err := dirtyrows.List(c.ctx, run, o)
	if err != nil {
		return err
	}
	rows := make([]shownDirtyRow, len(found.Rows))
	for i := range rows {
		found.Rows[i].Cause = c.spellCause(found.Rows[i].Cause, func() *jobtext.Text { return c.jobTextOf(run) })
		rows[i] = shownDirtyRow{&found.Rows[i], valuesOf(&found.Rows[i])}
	}
	return c.pageOrFragment(c.text("course.dirty"), "dirty.rows", rows)
}

// download sends its headers with the first bytes, so that an earlier error can still be a page.
type download struct {
	w        http.ResponseWriter
	name     string
	hasBegun bool
}

// Write implements io.Writer.
func (d *download) Write(p []byte) (int, error) {
	if !d.hasBegun {
		d.hasBegun = true
		d.w.Header().Set("Content-Type", "application/octet-stream")
		d.w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": d.name}))
	}
	return d.w.Write(p)
}

func (c *call) exportDirty() error {
	run, o, err := c.selectedDirty()
	if err != nil {
		return err
	}
	query := c.r.URL.Query()
	format, name := cmp.Or(query.Get("format"), string(dirtyrows.Spreadsheet)), run.ID
	if table := query.Get("table"); table != "" {
		name += "-" + job.ID(table)
	}
	file := &download{w: c.w, name: name + "-dirty." + format}
	if err = dirtyrows.Write(c.ctx, run, file, dirtyrows.Format(format), o); err == nil {
		_, err = file.Write(nil) // a file without rows has headers too
	}
	if err != nil && file.hasBegun {
		panic(http.ErrAbortHandler) // the browser must not keep a part of the file as a whole one
	}
	return err
}

func replayFolder(run *runhandle.Run) string { return run.ID + "-dirty" }

// replayDirty writes dirty rows and the job that loads them into a new folder of the job folder. So it neither
// replaces a file that the user has repaired, nor follows a link.
func (c *call) replayDirty(run *runhandle.Run, o dirtyrows.Options) (*dirtyrows.Replayed, error) {
	folder := replayFolder(run)
	err := c.jobs.Mkdir(folder, 0o700)
	for n := 2; errors.Is(err, fs.ErrExist); n++ {
		folder = fmt.Sprintf("%s-%d", replayFolder(run), n)
		err = c.jobs.Mkdir(folder, 0o700)
	}
	if err != nil {
		return nil, err
	}
	replay, err := dirtyrows.Replay(c.ctx, run, filepath.Join(c.jobs.Name(), folder, "rows.csv"), o)
	if err != nil {
		_ = c.jobs.RemoveAll(folder) // it has at most a part of the rows
	}
	return replay, err
}

func (c *call) writeReplay() error {
	run, o, err := c.selectedDirty()
	if err != nil {
		return err
	}
	replay, err := c.replayDirty(run, o)
	if err != nil {
		return err
	}
	file, err := filepath.Rel(c.jobs.Name(), replay.Job)
	if err != nil {
		return err
	}
	return c.pageOrFragment(c.text("course.dirty"), "dirty.replay", struct {
		*dirtyrows.Replayed
		JobFile string
	}{replay, file})
}
