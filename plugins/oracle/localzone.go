package oracle

import (
	"context"
	"database/sql/driver"
	"time"
)

// Oracle sends a TIMESTAMP WITH LOCAL TIME ZONE as the wall clock of DBTIMEZONE, and the driver
// labels that as UTC. Columns of tables avoid this by SYS_EXTRACT_UTC; this file is for queries.

// learnZone asks for the zone of the database, once for each session.
func (c *conn) learnZone(ctx context.Context) error {
	if c.zone != nil {
		return nil
	}
	r, err := c.QueryContext(ctx, "SELECT DBTIMEZONE FROM DUAL", nil)
	if err != nil {
		return err
	}
	defer r.Close()
	row := make([]driver.Value, 1)
	if err := r.Next(row); err != nil {
		return err
	}
	name, _ := row[0].(string)
	if t, err := time.Parse("-07:00", name); err == nil {
		_, offset := t.Zone()
		c.zone = time.FixedZone(name, offset)
	} else if c.zone, err = time.LoadLocation(name); err != nil {
		return misconfigured("select SYS_EXTRACT_UTC(column) for each TIMESTAMP WITH LOCAL TIME ZONE", "weft does not know the time zone %q of the database", name)
	}
	return nil
}

// instantOf returns the instant of a wall clock. If the zone has it twice or never, the result is
// a text, which makes the row dirty.
func instantOf(clock time.Time, zone *time.Location) driver.Value {
	const day = 24 * time.Hour
	var found time.Time
	n := 0
	for _, near := range [...]time.Duration{-day, day} { // before and after a change of the offset
		_, offset := clock.Add(near).In(zone).Zone()
		t := clock.Add(-time.Duration(offset) * time.Second)
		if _, own := t.In(zone).Zone(); own == offset && (n == 0 || !t.Equal(found)) {
			found, n = t, n+1
		}
	}
	if n != 1 {
		return clock.Format(time.DateTime) + " is ambiguous: use SYS_EXTRACT_UTC"
	}
	return found
}
