package retirement

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/identity"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/migrate/retire"
)

// unschedule ends the schedules that start the job: in cron, in systemd and on the server of its team.
func (r *retirement) unschedule(ctx context.Context) error {
	files, err := r.jobFiles()
	if err != nil {
		return err
	}
	entries, err := schedules.Entries(ctx, r.op.Env, files)
	if err != nil {
		return err
	}
	entries = slices.DeleteFunc(entries, func(e schedules.Entry) bool { return !r.isStartedBy(e, files) })
	for _, e := range entries {
		if err := schedules.RefuseIfParent(e.File); err != nil {
			return err
		}
	}
	for _, e := range entries {
		name := fmt.Sprintf("%s in %s", e.File, e.Options.Scheduler)
		if e.Options.At != "" {
			name += ", at " + e.Options.At
		}
		r.add(retire.Item{Where: "scheduler", What: "schedule", Name: name})
		if r.o.Remove {
			if err := schedules.End(ctx, r.op.Env, e); err != nil {
				return err
			}
		}
	}
	return nil
}

// isStartedBy reports whether a schedule starts the job. files is the result of jobFiles.
func (r *retirement) isStartedBy(e schedules.Entry, files []string) bool {
	if r.o.Job != nil && e.File == files[0] {
		return true
	}
	j, err := e.Load(r.op.Env)
	if err != nil { // the file is broken or gone, so only the runs can tell
		return r.o.Job == nil && slices.Contains(files, e.File)
	}
	if r.o.Job != nil {
		return r.isOwn(j.Spec)
	}
	return r.isOwn(j.Spec) && slices.ContainsFunc(r.runs, func(run operation.StoredRun) bool { return identity.IsRunOf(run.Spec, j.Spec) })
}

// jobFiles returns the absolute paths that the job and its runs name. They lead to the folder of its team.
func (r *retirement) jobFiles() (files []string, _ error) {
	if r.o.Job != nil {
		file, err := filepath.Abs(r.o.Job.File)
		return []string{file}, err
	}
	lost, hasTeam := "", false
	for _, run := range r.runs {
		file := identity.Of(run.Spec).File
		if file == "" && run.Spec.TeamFile != "" { // its folder is unknown, so the working folder is tried
			lost = run.Spec.TeamFile
			file, _ = filepath.Abs(lost) // without a working folder the name is refused
		}
		if file != "" && !slices.Contains(files, file) {
			_, _, isInTeam := team.FolderOf(file)
			files, hasTeam = append(files, file), hasTeam || isInTeam
		}
	}
	if lost != "" && !hasTeam {
		return nil, apierror.Usage("retire "+r.report.Job, "give the path of "+lost+" in place of the name",
			"the job belongs to a team, whose server may have a schedule for it, and its runs do not tell the folder of that team")
	}
	return files, nil
}
