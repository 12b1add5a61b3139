package dataxweb

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// draftSuffix follows the name of a job file that a person must complete. A server does not take such a file for a job.
const draftSuffix = ".draft"

// stateName is the file in the team's folder that has the state.
const stateName = "datax-web.json"

// state is what the earlier imports into a folder have written.
type state struct {
	// Jobs are by translation.key, and Connections has the names by login.key.
	Jobs        map[string]importedJob `json:"jobs"`
	Connections map[string]string      `json:"connections"`
}

type importedJob struct {
	File    string `json:"file"`
	IsDraft bool   `json:"draft,omitempty"`
	// Digest is the hash of the text that an import has written. It is empty before the first import. Shape is the hash
	// of the same text without Position and stillRunsIn.
	Digest   string `json:"digest,omitempty"`
	Shape    string `json:"shape,omitempty"`
	Position string `json:"position,omitempty"`
	// IsMarked says that the text has stillRunsIn.
	IsMarked bool `json:"marked,omitempty"`
	// WasStarted says that the job's own times were turned on in DataX-Web. People turn them off before the last import.
	WasStarted bool `json:"started,omitempty"`
}

func readIfExists(path string) (text string, exists bool, _ error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", false, nil
	}
	return string(data), err == nil, err
}

func (im *importer) path(file string) string { return filepath.Join(im.folder.Jobs, file) }

func (im *importer) write(ctx context.Context, file, text string) error {
	if err := fsys.MkdirAll(ctx, local.FS{}, filepath.Dir(im.path(file)), 0o755); err != nil {
		return err
	}
	return fsys.ReplaceFile(ctx, local.FS{}, im.path(file), []byte(text), 0o644)
}

// store writes the file or the draft of a job, unless that would undo what a person has done. It returns the name of what
// the folder has of the job.
func (im *importer) store(ctx context.Context, t *translation, text string) (file string, _ Outcome, _ error) {
	known := im.state.Jobs[t.key()]
	now := importedJob{File: t.file, IsDraft: len(t.blockers) > 0, Digest: team.NameFor(text), Position: t.position.value,
		Shape: t.shape, WasStarted: known.WasStarted, IsMarked: t.schedule.StillRunsIn != ""}
	wanted := t.file
	if now.IsDraft {
		wanted += draftSuffix
	}
	file = t.file
	old, exists, err := readIfExists(im.path(file))
	if err == nil && !exists {
		file += draftSuffix
		old, exists, err = readIfExists(im.path(file))
	}
	if err != nil {
		return "", "", err
	}
	isAsWritten := team.NameFor(old) == known.Digest && (file == t.file || known.IsDraft) // a person may have accepted a draft as it is
	switch {
	case !exists && known.Digest != "":
		t.noteRemoved(known)
		return "", Removed, nil
	case exists && old == text && file == wanted:
		im.state.Jobs[t.key()] = now
		return file, Unchanged, writeSecrets(ctx, t.secrets)
	case exists && (!isAsWritten || file == t.file && now.IsDraft):
		outcome, err := im.keep(ctx, t, file, old, text, now)
		return file, outcome, err
	}
	if err := errors.Join(writeSecrets(ctx, t.secrets), im.write(ctx, wanted, text)); err != nil {
		return "", "", err
	}
	im.state.Jobs[t.key()] = now
	if !exists {
		return wanted, Written, nil
	}
	if file != wanted {
		err = os.Remove(im.path(file))
	}
	return wanted, Updated, err
}

// noteRemoved explains a job whose file somebody has removed or renamed.
func (t *translation) noteRemoved(known importedJob) {
	t.blockers, t.advice = nil, nil
	if known.Position != t.position.value {
		t.advise("DataX-Web has gone on from %s to %s. If you have renamed its file, write that value there", known.Position, t.position.value)
	}
	if known.IsMarked && !t.isActive {
		t.advise(`DataX-Web no longer runs it. If you have renamed its file, remove "stillRunsIn" there`)
	}
}

// keep changes only the position and stillRunsIn in a file that a person has edited or renamed, because an old position would load
// rows twice.
func (im *importer) keep(ctx context.Context, t *translation, file, old, text string, now importedJob) (Outcome, error) {
	known := im.state.Jobs[t.key()]
	isEdited := team.NameFor(old) != known.Digest
	if file == t.file && known.Shape == now.Shape && (known.IsDraft || !now.IsDraft) { // the person has seen these reasons
		t.blockers, t.advice = nil, nil
	}
	if file != t.file && len(t.blockers) == 0 {
		t.block("you have %s: rename it to %s", pick.If(isEdited, "edited its draft", "made a draft of it"), t.file)
	}
	has, moved := jobtext.New(old).Text(t.position.path), withPosition(old, t.position.path, t.position.value)
	edited := old
	switch {
	case t.position.value == known.Position || t.position.value == has:
		known.Position = t.position.value
	case has != known.Position || moved == old:
		t.block("DataX-Web has come to %s, but weft cannot write that into the edited file. Without it, rows are loaded twice", t.position.value)
	default:
		edited, known.Position = moved, t.position.value
	}
	if now.IsMarked || known.Position == t.position.value { // the mark stays as long as the position is old
		edited, known.IsMarked = t.withMark(edited), now.IsMarked
	}
	if edited != old {
		if err := im.write(ctx, file, edited); err != nil {
			return Kept, err
		}
	}
	if !isEdited { // the next import must not take these changes for those of a person
		known.Digest = team.NameFor(edited)
	}
	im.state.Jobs[t.key()] = known
	if known.Shape == now.Shape {
		return pick.If(isEdited || len(t.blockers) > 0, Kept, pick.If(edited == old, Unchanged, Updated)), nil
	}
	newer := t.file + ".new"
	t.advise("the file differs from the job that DataX-Web has now. weft has kept it, and has written that job to %s", newer)
	return Kept, errors.Join(writeSecrets(ctx, t.secrets), im.write(ctx, newer, text))
}

// withMark returns an edited job file with the stillRunsIn that the job has now.
func (t *translation) withMark(text string) string {
	path, edited := jobtext.Path{"schedule", "stillRunsIn"}, jobtext.New(text)
	var err error
	switch tool := t.schedule.StillRunsIn; {
	case edited.Get(path[:1]) == nil || edited.Text(path) == tool:
	case tool == "":
		err = edited.Remove(path)
	default:
		err = edited.Set(path, tool)
	}
	if err != nil {
		t.block(`weft cannot change "stillRunsIn" in the edited file: %v`, err)
		return text
	}
	return edited.String()
}

// withPosition returns a job file with another position. A text that has none, or that cannot be edited, stays as it is.
func withPosition(text string, path jobtext.Path, value string) string {
	edited := jobtext.New(text)
	if path == nil || edited.Get(path) == nil || edited.Set(path, value) != nil {
		return text
	}
	return edited.String()
}

// fileOf returns the name of a job's file. It stays the same if the job gets another title or project.
func (im *importer) fileOf(t *translation) string {
	if known := im.state.Jobs[t.key()].File; known != "" {
		return known
	}
	name := plainName(t.row["job_desc"], "job") + "-" + t.row["id"] + ".json"
	return strings.TrimPrefix(plainName(t.row["project"], "")+"/"+name, "/")
}
