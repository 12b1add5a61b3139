package schedules

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/safefile"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
)

// RefuseIfParent returns an error if other jobs wait for the schedule that a job file has on the server of its team.
func RefuseIfParent(file string) error {
	file, _, err := scheduledFile(file)
	if err != nil {
		return err
	}
	folder, name, isFound := team.FolderOf(file)
	if !isFound {
		return nil
	}
	all, err := folder.Schedules()
	if all[name] == nil {
		return err
	}
	var children []string
	for _, other := range slices.Sorted(maps.Keys(all)) {
		if s := all[other]; s != nil && slices.Contains(s.After, name) && stillWaitsFor(filepath.Join(folder.Jobs, other), name) {
			children = append(children, other)
		}
	}
	if len(children) == 0 {
		return nil
	}
	return apierror.Usage("end the schedule of "+name, `first remove it from the parents of these jobs, on their pages or under "after" in their files`,
		"these jobs wait for it, and would never run again: %s", strings.Join(children, ", "))
}

// stillWaitsFor asks the file of a child, because a server that is down has not seen its last change. A broken file keeps its schedule.
func stillWaitsFor(child, parent string) bool {
	text, err := diag.ReadAtMost(child, diag.MaxFileBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return false
	}
	s, err := jobfile.ReadSchedule(child, text, nil)
	return err != nil || s != nil && slices.Contains(s.After, parent)
}

// retiringUser stands in the audit log for whoever has retired a job. No account can have that name.
const retiringUser = "(retire)"

// End removes a schedule of a job that is retired. Unlike Remove, it also takes the starts out of the job file.
func End(ctx context.Context, env *operation.Env, e Entry) error {
	if folder, name, isFound := team.FolderOf(e.File); isFound {
		err := audit.Log{Folder: folder}.Add(audit.Entry{Event: audit.Command, User: retiringUser, Action: "schedule --remove", Subject: name})
		if err == nil && scheduleInFile(e.File).HasStarts() {
			err = endInFile(folder, name)
		}
		if err != nil {
			return apierror.From(err, nil)
		}
	}
	_, err := Remove(ctx, env, e.File)
	return err
}

func endInFile(folder team.Folder, name string) error {
	root, err := os.OpenRoot(folder.Jobs)
	if err != nil {
		return err
	}
	defer root.Close()
	old, err := root.ReadFile(name)
	if err != nil {
		return err
	}
	text, err := Changed(safefile.PlainLines(string(old)), NoStarts())
	if err == nil {
		safefile.Saving.Lock()
		defer safefile.Saving.Unlock()
		err = safefile.Replace(root, name, old, safefile.WithLinesOf(old, []byte(text)))
	}
	if err != nil {
		return apierror.Usage("end the schedule of "+name, `remove "at" and "after" from its "schedule" yourself, and retire the job again`, "%v", err)
	}
	return nil
}
