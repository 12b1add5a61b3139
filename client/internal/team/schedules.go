package team

import "github.com/weft-hadoop/weft/client/internal/team/scheduler"

const schedulesName = "schedules.json"

// Schedules returns the schedule of each job file that has one.
func (f Folder) Schedules() (map[string]*scheduler.Schedule, error) {
	return Read[map[string]*scheduler.Schedule](f.Path(schedulesName))
}

// SetSchedule stores the schedule of a job file, or removes it if s is nil. It reports whether the file had one.
func (f Folder) SetSchedule(file string, s *scheduler.Schedule) (hadOne bool, _ error) {
	err := f.ChangeSchedules(func(all map[string]*scheduler.Schedule) map[string]*scheduler.Schedule {
		hadOne = all[file] != nil
		return map[string]*scheduler.Schedule{file: s}
	})
	return hadOne, err
}

// ChangeSchedules stores the schedules that changesOf returns for the stored ones. A nil schedule removes that of its file.
func (f Folder) ChangeSchedules(changesOf func(all map[string]*scheduler.Schedule) map[string]*scheduler.Schedule) error {
	return Update(f.Path(schedulesName), func(all *map[string]*scheduler.Schedule) error {
		if *all == nil {
			*all = map[string]*scheduler.Schedule{}
		}
		for file, s := range changesOf(*all) {
			earlier := (*all)[file]
			delete(*all, file)
			if s == nil {
				continue
			}
			if err := f.nameRuns(file, s, earlier); err != nil {
				return err
			}
			s.Replace(earlier)
			(*all)[file] = s
		}
		return nil
	})
}

// nameRuns gives a schedule the RunName of the earlier one, which may be nil. It keeps a name that the caller has set.
func (f Folder) nameRuns(file string, s, earlier *scheduler.Schedule) error {
	switch {
	case s.RunName != "":
	case earlier != nil:
		s.RunName = earlier.RunName
	default:
		j, err := f.StoredJob(file)
		if err != nil {
			return err
		}
		s.RunName = j.NewRunName()
	}
	return nil
}

// RunsFolder has a file for each scheduler.Job.
const RunsFolder = "runs"

// StoredJob returns the state that the server has last stored for a job file. It is empty for an unknown one.
func (f Folder) StoredJob(file string) (*scheduler.Job, error) {
	j, err := Read[scheduler.Job](f.Path(RunsFolder, NameFor(file)+".json"))
	j.File = file
	return &j, err
}

// RenameSchedule gives the schedule of a job file to another name, also in the schedules that wait for it.
func (f Folder) RenameSchedule(from, to string) error {
	return Update(f.Path(schedulesName), func(all *map[string]*scheduler.Schedule) error {
		if s := (*all)[from]; s != nil {
			(*all)[to] = s
			delete(*all, from)
		}
		for file, s := range *all {
			if s != nil {
				(*all)[file] = s.WithRenamedParent(from, to)
			}
		}
		return nil
	})
}
