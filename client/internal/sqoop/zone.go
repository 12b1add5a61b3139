package sqoop

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

const utc = "UTC"

// MachineZone returns the name of this machine's time zone. variable is the value of TZ.
func MachineZone(variable string) string {
	link, _ := os.Readlink("/etc/localtime") // a machine may lack either
	file, _ := os.ReadFile("/etc/timezone")
	for _, name := range []string{strings.TrimPrefix(variable, ":"), link, strings.TrimSpace(string(file))} {
		if _, after, ok := strings.Cut(name, "zoneinfo/"); ok {
			name = after
		}
		if _, err := time.LoadLocation(name); err == nil && name != "" {
			return shortZone(name)
		}
	}
	return fixedZone(thisYear(offsetsOf(time.Local)))
}

func shortZone(name string) string {
	if name == "Etc/UTC" {
		return utc
	}
	return name
}

// seasons returns a day of each winter and each summer in which MySQL has had a TIMESTAMP. Zones that agree today may have
// differed: +08:00 has never had the summer time of Asia/Shanghai.
func seasons() (days []time.Time) {
	const firstYear, lastYear = 1970, 2037
	for year := firstYear; year <= min(time.Now().Year(), lastYear); year++ {
		days = append(days, time.Date(year, time.January, 15, 0, 0, 0, 0, time.UTC), time.Date(year, time.July, 15, 0, 0, 0, 0, time.UTC))
	}
	return days
}

// offsetsOf returns the seconds by which a zone is ahead of UTC in the seasons.
func offsetsOf(zone *time.Location) (offsets []int) {
	for _, day := range seasons() {
		_, offset := day.In(zone).Zone()
		offsets = append(offsets, offset)
	}
	return offsets
}

func thisYear(offsets []int) []int { return offsets[max(0, len(offsets)-2):] }

// fixedZone names the zone that is always the same whole hours from UTC; "" if the offsets are others.
func fixedZone(offsets []int) string {
	const hour = 3600
	switch {
	case slices.Min(offsets) != slices.Max(offsets), offsets[0]%hour != 0:
		return ""
	case offsets[0] == 0:
		return utc
	}
	return fmt.Sprintf("Etc/GMT%+d", -offsets[0]/hour) // these names have the opposite sign
}

// askServerZone sets serverZone to that of MySQL's sessions. A zone without a known name is "SYSTEM".
func (t *translation) askServerZone(ctx context.Context) error {
	if t.serverZone != "" {
		return nil
	}
	query := "SELECT " + t.serverZoneSQL() + " AS zone"
	for i, day := range seasons() {
		query += fmt.Sprintf(", TIMESTAMPDIFF(SECOND, '%s', %s) AS offset%d", day.Format(time.DateTime), t.inServerZone("'"+day.Format(time.DateTime)+"'"), i)
	}
	row, err := t.site.FirstRow(ctx, t.server.with(Settings{"customSql": query}))
	if err != nil {
		return err
	}
	for _, text := range row[1:] {
		offset, err := strconv.Atoi(text)
		if err != nil {
			return fmt.Errorf("ask for the time zone of the server: %w", err)
		}
		t.serverOffsets = append(t.serverOffsets, offset)
	}
	t.serverZone = "SYSTEM"
	for _, name := range []string{utc, row[0], t.MachineZone, fixedZone(t.serverOffsets)} {
		if zone, err := time.LoadLocation(name); err == nil && name != "" && slices.Equal(offsetsOf(zone), t.serverOffsets) {
			t.serverZone = name
			break
		}
	}
	return nil
}

// serverZoneSQL returns SQL for the zone that Sqoop's session of MySQL has.
func (t *translation) serverZoneSQL() string {
	if zone := t.zoneOfURL(); zone != jobsetting.ZoneOfServer {
		return "'" + zone + "'" // chooseSessionZone has checked it
	}
	return "@@global.time_zone"
}

// inServerZone converts a time in UTC to the wall clock that Sqoop's session of MySQL has.
func (t *translation) inServerZone(expression string) string {
	return "CONVERT_TZ(" + expression + ", '+00:00', " + t.serverZoneSQL() + ")"
}

// chooseSessionZone gives the sessions of MySQL the zone that Sqoop's connection has. mysqldump works in UTC.
func (t *translation) chooseSessionZone(ctx context.Context) error {
	if t.system.plugin != mysql {
		return nil
	}
	zone := t.zoneOfURL()
	if !jobsetting.IsSessionZone(zone) {
		return refuse("time_zone in sessionVariables of --connect", "write an offset such as %2B08:00, or a name such as Asia/Shanghai", "%q is no known time zone", zone)
	}
	if t.UTCSession || t.usesDump() || t.Tool == toolListTables || t.Tool == toolListDatabases {
		return nil
	}
	if t.Tool == toolEval {
		t.job.Setting[jobsetting.SessionZoneKey] = zone
		return nil
	}
	err := t.askServerZone(ctx)
	if t.serverZone != utc || zone != jobsetting.ZoneOfServer {
		t.job.Setting[jobsetting.SessionZoneKey] = zone
	}
	return err
}

// chooseZone gives the job the zone in which Sqoop shows the instants of these columns. That is the server's for MySQL, and
// the machine's for other databases. mysqldump shows them in UTC.
func (t *translation) chooseZone(ctx context.Context, columns []plugins.Column) error {
	if err := t.checkShift(ctx, columns); err != nil {
		return err
	}
	i := slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Kind == plugins.KindTimestamp })
	if i < 0 || t.Zone != "" {
		return nil
	}
	if t.usesDump() {
		t.zone = utc
	} else if t.system.plugin == mysql {
		if err := t.askServerZone(ctx); err != nil {
			return err
		}
		t.zone = strings.TrimPrefix(t.serverZone, "SYSTEM")
	}
	if t.zone == "" {
		return refuse("column "+columns[i].Name, "add --setting timezone=ZONE, such as Europe/Berlin", "the time zone in which Sqoop shows it has no known name")
	}
	return nil
}

// setZone writes the zone into the job. JDBC gives it to the sessions of PostgreSQL, too.
func (t *translation) setZone() {
	if t.zone == "" || t.zone == utc && t.Zone == "" {
		return
	}
	t.job.Setting["timezone"] = t.zone
	if t.system.plugin != postgresql {
		return
	}
	sides := []Side{t.job.Reader}
	if t.IsExport() || t.job.Direct != nil {
		t.job.Setting[jobsetting.SessionZoneKey] = t.zone
		sides[0] = t.job.Writer
	}
	if keys := t.job.MergeKeys; keys != nil {
		sides = append(sides, keys[0].Reader)
	}
	for _, side := range sides {
		side.Settings["session"] = []string{"SET TimeZone = " + textLiteral(t.zone)}
	}
}
