package scheduler

import "time"

// UsualZone returns the time zone that most schedules have; nil if there is no schedule.
func (m *Machine) UsualZone() *time.Location {
	counts := map[string]int{}
	var usual *Schedule
	for _, j := range m.jobs {
		s := j.Schedule
		if s == nil {
			continue
		}
		counts[s.Zone]++
		if usual == nil || counts[s.Zone] > counts[usual.Zone] || counts[s.Zone] == counts[usual.Zone] && s.Zone < usual.Zone {
			usual = s
		}
	}
	if usual == nil {
		return nil
	}
	return usual.zone
}
