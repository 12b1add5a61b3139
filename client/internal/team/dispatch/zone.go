package dispatch

import "time"

// UsualZone is scheduler.Machine.UsualZone.
func (d *Dispatcher) UsualZone() *time.Location {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.machine.UsualZone()
}
