package dispatch

import (
	"cmp"
	"errors"

	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// CheckSchedule returns the reason why the server would refuse a schedule, or each of its starts, if a job file had it.
func (d *Dispatcher) CheckSchedule(file string, o schedules.Options, after []string) error {
	stored, err := d.o.Folder.Schedules()
	if err != nil {
		return err
	}
	written := &scheduler.Schedule{At: o.At, Zone: o.Zone, After: after, InFile: true}
	changes, faults := scheduler.Resolve(stored, map[string]*scheduler.Schedule{file: written}, now())
	if fault := faults[file]; fault != "" {
		return errcode.New(errcode.Usage, "schedule "+file, errors.New(fault))
	}
	s := cmp.Or(changes[file], stored[file])
	o.At, o.Zone, o.Scheduler = s.At, s.Zone, schedules.Server
	_, err = schedules.Plan(d.o.Client, d.path(file), o)
	return err
}
