package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// SetDeleted sets Job.IsDeleted of a known job.
func (m *Machine) SetDeleted(file string, isDeleted bool) {
	if j := m.jobs[file]; j != nil && j.IsDeleted != isDeleted {
		m.change(file).IsDeleted = isDeleted
	}
}

// DeletedFiles returns the files of the jobs with IsDeleted.
func (m *Machine) DeletedFiles() (files []string) {
	for file, j := range m.jobs {
		if j.IsDeleted {
			files = append(files, file)
		}
	}
	return files
}

// Renew says that a file now has another job, whose identity is id. That job gets none of the ended runs, and other run ids.
// A schedule that the file still has goes on from its next time.
func (m *Machine) Renew(file, id string) {
	if m.jobs[file] == nil {
		return
	}
	j := m.change(file)
	if j.RunName != "" || slices.ContainsFunc(j.Runs, func(r *Run) bool { return r.Kind.IsPlanned() }) || !j.PlannedUntil.IsZero() {
		j.RunName = withDigest(cmp.Or((&Job{File: file}).NewRunName(), plainRunName(file)), id)
	}
	j.Runs = slices.DeleteFunc(j.Runs, func(r *Run) bool { return r.State.IsFinal() && !r.isBusy })
	j.IsDeleted, j.EarlierFiles, j.First = false, nil, j.Next
	if j.Schedule == nil {
		j.PlannedUntil, j.Facts = time.Time{}, Facts{}
	}
}
