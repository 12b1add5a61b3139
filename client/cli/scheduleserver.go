package cli

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/schedule"
)

// serverSchedules returns the schedules of the team to whose job folder dir belongs. Outside of one, it returns those of the
// job folders in dir.
func serverSchedules(dir string) (list []schedules.Schedule, _ error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	teamOf := func(dir string) (team.Folder, bool) {
		folder, _, isFound := team.FolderOf(filepath.Join(dir, "job.json"))
		return folder, isFound
	}
	if folder, isFound := teamOf(dir); isFound {
		return schedulesOfTeam(folder)
	}
	entries, _ := os.ReadDir(dir) // a folder that the user cannot read is not that of their team
	for _, entry := range entries {
		if !entry.IsDir() {
			continue
		}
		if folder, isFound := teamOf(filepath.Join(dir, entry.Name())); isFound {
			more, err := schedulesOfTeam(folder)
			if err != nil {
				return nil, err
			}
			list = append(list, more...)
		}
	}
	return list, nil
}

func schedulesOfTeam(folder team.Folder) (list []schedules.Schedule, _ error) {
	all, err := folder.Schedules()
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		entry, file := all[name], filepath.Join(folder.Jobs, name)
		state, err := folder.StoredJob(name)
		if err == nil {
			err = entry.Parse()
		}
		if err != nil {
			return nil, err
		}
		s := schedules.Schedule{Name: schedule.NameOf(file), Scheduler: schedules.Server, At: entry.At, Zone: entry.Zone, After: entry.After,
			InFile: entry.InFile, PausedBy: state.PausedBy, File: file}
		if s.PausedBy == "" {
			s.Next = entry.Next(time.Now())
		}
		list = append(list, s)
	}
	return list, nil
}

// serverScheduleText returns the lines that only a schedule of a team's server has.
func serverScheduleText(s *schedules.Schedule) string {
	text := "zone       " + s.Zone + "\n"
	if len(s.After) > 0 {
		text += "after      " + oneLine(strings.Join(s.After, ", ")) + "\n"
	}
	if s.PausedBy != "" {
		text += "paused by  " + oneLine(s.PausedBy) + "\n"
	}
	if s.InFile {
		text += "set by     \"schedule\" in the job file\n"
	}
	return text
}

func hasScheduleInFile(file string) bool {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return false
	}
	text, _ := diag.ReadAtMost(file, diag.MaxFileBytes)
	s, _ := jobfile.ReadSchedule(file, text, nil)
	return s.HasStarts()
}
