package scheduler

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Resolve compares the schedules that the job files have with the stored ones. In inFiles, nil says that a file has none, and
// a file that cannot be read is absent. It returns the schedules that must be stored, with nil for those that have ended.
// A file keeps its stored schedule if its new one is refused. faults has the reason.
func Resolve(stored, inFiles map[string]*Schedule, now time.Time) (changes map[string]*Schedule, faults map[string]string) {
	r := &resolver{stored: stored, inFiles: inFiles, resolved: map[string]*Schedule{}, faults: map[string]string{}}
	changes = map[string]*Schedule{}
	for _, file := range slices.Sorted(maps.Keys(inFiles)) {
		if s := r.resolve(file); s != stored[file] {
			changes[file] = s
			if s != nil {
				s.Since = now.UTC()
			}
		}
	}
	return changes, r.faults
}

type resolver struct {
	stored, inFiles, resolved map[string]*Schedule
	faults                    map[string]string
	// path has the files whose parents are being resolved.
	path []string
}

// resolve returns the schedule that holds for a file.
func (r *resolver) resolve(file string) *Schedule {
	if s, isResolved := r.resolved[file]; isResolved {
		return s
	}
	old := r.stored[file]
	if i := slices.Index(r.path, file); i >= 0 {
		circle := strings.Join(r.path[i:], " after ") + " after " + file
		for _, member := range r.path[i:] {
			r.faults[member] = "the jobs wait for each other in a circle: " + circle
		}
		return old
	}
	s := old
	switch written, isRead := r.inFiles[file]; {
	case written != nil:
		r.path = append(r.path, file)
		complete := r.withParents(file, *written)
		r.path = r.path[:len(r.path)-1]
		if r.faults[file] == "" && !complete.isSameAs(old) {
			s = complete
		}
	case isRead && old != nil && old.InFile:
		s = nil
	}
	r.resolved[file] = s
	return s
}

// withParents checks the parents of a schedule, and gives it the times of the first one unless it has its own.
func (r *resolver) withParents(file string, s Schedule) *Schedule {
	for _, name := range s.After {
		switch parent := r.resolve(name); {
		case r.faults[file] != "":
		case parent == nil:
			r.faults[file] = fmt.Sprintf("%s runs after %s, which is missing or has no schedule on this server", file, name)
		case r.waitsFor(parent, file, map[string]bool{}): // by a schedule that a broken or refused file has kept
			r.faults[file] = fmt.Sprintf("the jobs wait for each other in a circle: %s runs after %s, which waits for it", file, name)
		case s.At != "":
		case s.Zone != "" && s.Zone != parent.Zone:
			r.faults[file] = fmt.Sprintf(`%s takes its times from %s, which has the zone %s: remove its "zone"`, file, name, parent.Zone)
		default:
			s.At, s.Zone, s.HasTimesOfParent = parent.At, parent.Zone, true
		}
	}
	return &s
}

// waitsFor reports whether a schedule runs after a file, directly or through other jobs.
func (r *resolver) waitsFor(s *Schedule, file string, isSeen map[string]bool) bool {
	return s != nil && slices.ContainsFunc(s.After, func(name string) bool {
		if name == file || isSeen[name] {
			return name == file
		}
		isSeen[name] = true
		return r.waitsFor(cmp.Or(r.resolved[name], r.stored[name]), file, isSeen)
	})
}

// isSameAs compares what a job file can say.
func (s *Schedule) isSameAs(other *Schedule) bool {
	return other != nil && other.InFile && s.At == other.At && s.Zone == other.Zone && slices.Equal(s.After, other.After) &&
		s.HasTimesOfParent == other.HasTimesOfParent && s.Paused == other.Paused && s.Submit == other.Submit &&
		s.LoadedUntil.Equal(other.LoadedUntil) && s.SkipMissed == other.SkipMissed && s.StillRunsIn == other.StillRunsIn
}
