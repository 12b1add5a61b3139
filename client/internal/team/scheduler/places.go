package scheduler

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// places counts the active runs.
type places struct {
	all          int
	byConnection map[string]int
	jobs         map[string]bool
}

func (m *Machine) usedPlaces() *places {
	used := &places{byConnection: map[string]int{}, jobs: map[string]bool{}}
	for _, j := range m.jobs {
		for _, r := range j.Runs {
			if r.State.IsActive() && r.Kind != Follower {
				used.add(j)
			}
		}
	}
	for j := range m.reserved {
		used.add(j)
	}
	return used
}

func (p *places) add(j *Job) {
	p.all++
	p.jobs[j.File] = true
	for _, name := range j.Connections {
		p.byConnection[name]++
	}
}

// check returns an error that names the limit which one more run would exceed.
func (p *places) check(c Config, connections []string) error {
	if p.all >= c.MaxRuns {
		return job.RefusedTooManyActive.Mark(fmt.Errorf("the server has its limit of %d active runs", c.MaxRuns))
	}
	for _, name := range connections {
		if p.byConnection[name] >= c.MaxRunsPerConnection {
			return job.RefusedTooManyActive.Mark(fmt.Errorf("%s has its limit of %d active runs", name, c.MaxRunsPerConnection))
		}
	}
	return nil
}

// Reserve keeps a place for a run that a person starts or resumes, until the caller calls release. id may be empty. A run
// that is active has its place already.
func (m *Machine) Reserve(file, id string, connections []string) (release func(), _ error) {
	if _, r := m.findRun(id); r != nil && r.State.IsActive() {
		return func() {}, nil
	}
	if err := m.usedPlaces().check(m.config, connections); err != nil {
		return nil, err
	}
	if err := m.checkIsRead(file); err != nil {
		return nil, err
	}
	place := &Job{File: file, Facts: Facts{Connections: connections}}
	m.reserved[place] = true
	return func() { delete(m.reserved, place) }, nil
}

// Claim lets one person start a job that has no active run, until the caller calls release. It returns nil if the job is
// active, or if somebody is starting it. Followers do not count.
func (m *Machine) Claim(file string) (release func()) {
	if m.claimed[file] || m.usedPlaces().jobs[file] {
		return nil
	}
	m.claimed[file] = true
	return func() { delete(m.claimed, file) }
}
