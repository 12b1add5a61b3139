package dispatch

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
)

// The refusals of Rename and Delete.
var (
	ErrInUse = errors.New("the job has an active run")
	ErrTaken = errors.New("a file or a schedule has that name")
)

// HasChildrenError refuses to delete a job for which others wait.
type HasChildrenError struct{ Children []string }

// Error implements error.
func (e *HasChildrenError) Error() string {
	return "these jobs wait for it: " + strings.Join(e.Children, ", ")
}

// renaming is stored before a rename, and removed after it. If the server ends in between, the next one completes the rename
// before it reads a schedule. Otherwise it could take the renamed job for a new one, and load all its days again.
type renaming struct {
	From string `json:"from"`
	To   string `json:"to"`
	By   string `json:"by"`
	// Children are the job files that name From in their schedules.
	Children []string `json:"children,omitempty"`
	// Identity is the record that identifies the renamed job. It is zero if it is unknown.
	Identity identity.Record `json:"identity,omitzero"`
}

const renamingName = "renaming.json"

// Rename renames a job file with its schedule, its runs and its versions, also in the jobs that wait for it. root is the job folder.
func (d *Dispatcher) Rename(root *os.Root, from, to, by string) error {
	if err := d.ReadSchedules(); err != nil {
		return err
	}
	d.reading.Lock()
	defer d.reading.Unlock()
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.refuseRename(root, from, to); err != nil {
		return err
	}
	d.machine.Add(from) // its state must replace that of a deleted job with the new name
	if err := d.store(); err != nil {
		return err
	}
	r := renaming{From: from, To: to, By: by, Children: d.machine.Children(from)}
	if err := d.begin(&r); err != nil {
		return err
	}
	return errors.Join(moveFile(root, from, to), d.complete(root, r))
}

// begin stores a rename with the identity of its job.
func (d *Dispatcher) begin(r *renaming) (err error) {
	if r.Identity, err = identity.RecordOf(d.o.Folder, r.From); err != nil {
		return err
	}
	return team.Write(d.o.Folder.Path(renamingName), r)
}

// CheckRename returns the refusal that Rename would return now.
func (d *Dispatcher) CheckRename(root *os.Root, from, to string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.refuseRename(root, from, to)
}

// refuseRename needs d.mu.
func (d *Dispatcher) refuseRename(root *os.Root, from, to string) error {
	_, err := root.Lstat(to)
	switch {
	case d.machine.IsInUse(from):
		return ErrInUse
	case err == nil || d.machine.Job(to).Schedule != nil || d.machine.IsInUse(to):
		return ErrTaken
	case errors.Is(err, fs.ErrNotExist):
		return nil
	}
	return err
}

// moveFile renames a file durably.
func moveFile(root *os.Root, from, to string) error {
	if err := root.MkdirAll(filepath.Dir(to), 0o777); err != nil {
		return err
	}
	if err := root.Rename(from, to); err != nil {
		return err
	}
	dir, err := root.Open(filepath.Dir(to))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// completeRename completes a rename that a crash or a full disk has stopped. It needs d.reading.
func (d *Dispatcher) completeRename() error {
	r, err := team.Read[renaming](d.o.Folder.Path(renamingName))
	if err != nil || r.From == "" {
		return err
	}
	root, err := os.OpenRoot(d.o.Folder.Jobs)
	if err != nil {
		return err
	}
	defer root.Close()
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.complete(root, r)
}

// complete lets all else follow the job file. It gives the rename up if that file has not moved. It needs d.reading and d.mu.
func (d *Dispatcher) complete(root *os.Root, r renaming) error {
	_, err := root.Lstat(r.To)
	if errors.Is(err, fs.ErrNotExist) {
		return os.Remove(d.o.Folder.Path(renamingName))
	}
	if err == nil {
		err = d.moveState(r)
	}
	if err != nil {
		return fmt.Errorf("rename %s to %s: %w", r.From, r.To, err)
	}
	for _, child := range r.Children { // one that cannot be changed keeps its stored schedule, which has the new name
		if failure := d.renameParentIn(root, child, r); failure != nil {
			err = errors.Join(err, fmt.Errorf("the job is renamed, but write %s into \"after\" of %s yourself: %w", r.To, child, failure))
		}
	}
	return errors.Join(err, os.Remove(d.o.Folder.Path(renamingName)))
}

// moveState has only steps that may be repeated.
func (d *Dispatcher) moveState(r renaming) error {
	if d.machine.IsInUse(r.From) { // the state could not be stored after a restart, and a run has begun meanwhile
		return ErrInUse
	}
	if r.Identity.ID != "" {
		if err := identity.Move(d.o.Folder, r.Identity, r.From, r.To); err != nil {
			return err
		}
	}
	d.machine.Rename(r.From, r.To)
	if err := d.store(); err != nil {
		return err
	}
	if err := os.Remove(d.o.Folder.Path(runsFolder, team.NameFor(r.From)+".json")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := d.o.Folder.RenameSchedule(r.From, r.To); err != nil {
		return err
	}
	return d.o.Versions.Move(r.From, r.To)
}

// renameParentIn changes "after" in the text of a job file, and keeps that as a version.
func (d *Dispatcher) renameParentIn(root *os.Root, file string, r renaming) error {
	old, err := root.ReadFile(file)
	if err != nil {
		return err
	}
	edited, shown, err := draft.Open(d.o.Client, file, old)
	if err != nil {
		return err
	}
	text := withRenamedParent(shown.String(), r.From, r.To)
	if text == shown.String() {
		return nil
	}
	return d.o.Versions.Replace(file, old, r.By, func() ([]byte, error) {
		err := edited.Save(root, file, edited.Read(text))
		return edited.Stored(), err
	})
}

// WithPresentParents returns an earlier text of a job file in which each renamed parent has its present name. An old name
// that a new job has taken stays, unless the job now waits for the renamed one in its place.
func (d *Dispatcher) WithPresentParents(file, text string) string {
	var present []string
	if s := d.Job(file).Schedule; s != nil {
		present = s.After
	}
	for _, parent := range d.Jobs() {
		for _, old := range parent.EarlierFiles {
			_, err := os.Lstat(d.path(old))
			if !parent.IsDeleted && !slices.Contains(present, old) && (err != nil || slices.Contains(present, parent.File)) {
				text = withRenamedParent(text, old, parent.File)
			}
		}
	}
	return text
}

// withRenamedParent replaces a name in "after" of a job in JSON or YAML. All other bytes stay.
func withRenamedParent(text, from, to string) string {
	tree, place := []byte(text), func(start, end int) (int, int) { return start, end }
	if yamltext.IsYAML(tree) {
		document := yamltext.Read(tree)
		tree, place = document.JSON, document.Place
	}
	root, _ := jsontree.Parse(tree, jsontree.Lenient) // the schedule has been read from this text
	after := root.Get("schedule").Get("after")
	if after == nil {
		return text
	}
	for _, n := range slices.Backward(append([]*jsontree.Node{after}, after.Items...)) {
		if n.Kind == jsontree.String && n.Text == from {
			start, end := place(n.Start, n.End)
			text = text[:start] + `"` + jsontree.Quote(to) + `"` + text[end:]
		}
	}
	return text
}

// Delete removes a job file and its schedule, and cancels its waiting runs. Its versions and the state of its runs stay. So if the
// job comes back, no day is loaded again; see renew.go. root is the job folder.
func (d *Dispatcher) Delete(root *os.Root, file string) error {
	if err := d.ReadSchedules(); err != nil {
		return err
	}
	d.reading.Lock()
	defer d.reading.Unlock()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.machine.IsInUse(file) {
		return ErrInUse
	}
	if children := d.machine.Children(file); len(children) > 0 {
		return &HasChildrenError{children}
	}
	if err := d.o.Versions.AddFromDisk(file); err != nil {
		return err
	}
	if err := root.Remove(file); err != nil {
		return err
	}
	if _, err := d.o.Folder.SetSchedule(file, nil); err != nil {
		return err
	}
	d.machine.Add(file)
	d.machine.SetDeleted(file, true)
	d.machine.Cancel(now(), file) // a follower waits without a schedule
	return errors.Join(d.machine.SetSchedule(now(), file, nil), d.store())
}
