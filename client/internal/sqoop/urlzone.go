package sqoop

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// urlParameters returns the parameters of --connect by their names in lower case.
func (c *Command) urlParameters() map[string]string {
	return c.parameters(strings.ToLower)
}

// exactParameters returns them by their names as they are written. Connector/J ignores a name in another case.
func (c *Command) exactParameters() map[string]string {
	return c.parameters(func(name string) string { return name })
}

func (c *Command) parameters(spell func(name string) string) map[string]string {
	parameters := map[string]string{}
	_, query, _ := strings.Cut(c.Options["connect"], "?")
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		if plain, err := url.PathUnescape(value); err == nil {
			value = plain
		}
		parameters[spell(name)] = value
	}
	return parameters
}

var assignedZone = lazyregexp.New(`(?i)time_zone\s*=\s*['"]?([^'",]*)`)

// zoneOfURL returns the zone that sessionVariables gives to a session of MySQL, as a value of sessionTimezone.
func (t *translation) zoneOfURL() string {
	m := assignedZone().FindStringSubmatch(t.urlParameters()["sessionvariables"])
	if m == nil {
		return jobsetting.ZoneOfServer
	}
	if offset := zoneOffset().FindStringSubmatch(m[1]); offset != nil {
		return fmt.Sprintf("%s%02s:%02s", offset[1], offset[2], offset[3])
	}
	return m[1]
}

// checkShift refuses a command with which some versions of Connector/J shift times between the zone of the machine and
// another one. weft cannot know the version that Sqoop has used.
func (t *translation) checkShift(ctx context.Context, columns []plugins.Column) error {
	i := slices.IndexFunc(columns, func(c plugins.Column) bool { return column{Column: c}.isTime() })
	if i < 0 || t.system.plugin != mysql || t.usesDump() {
		return nil
	}
	machine := offsetsOf(time.Local)
	if t.MachineZone != "" {
		machine = offsetsOfName(t.MachineZone)
	}
	for _, s := range t.shifts() {
		offsets := offsetsOfName(s.zone)
		if strings.EqualFold(s.zone, zoneOfServer) {
			if err := t.askServerZone(ctx); err != nil {
				return err
			}
			offsets, s.zone = t.serverOffsets, "the zone of the server"
		}
		if !slices.Equal(thisYear(offsets), thisYear(machine)) {
			return refuse(s.cause, "remove it, and compare one time with Sqoop's result: weft takes times as the server shows them. "+
				"If Sqoop has shifted them, do so in --query, or in Hive before an export",
				"with it, some versions of Sqoop's driver shift the column %s between %s and the zone of this machine", columns[i].Name, s.zone)
		}
	}
	return nil
}

// zoneOfServer is Connector/J's word for that zone.
const zoneOfServer = "SERVER"

// shift is a part of a command that makes Connector/J take the times of the database as those of a zone.
type shift struct{ cause, zone string }

func (t *translation) shifts() (found []shift) {
	parameters := t.urlParameters()
	add := func(name, zone string) { found = append(found, shift{name + " in --connect", zone}) }
	is := func(name, value string) bool { return strings.EqualFold(parameters[strings.ToLower(name)], value) }
	isNamed := false
	for _, name := range []string{"serverTimezone", "connectionTimeZone"} {
		zone := parameters[strings.ToLower(name)]
		isNamed = isNamed || zone != ""
		if zone != "" && !is(name, "LOCAL") {
			add(name, zone)
		}
	}
	switch {
	case isNamed:
	case is("useLegacyDatetimeCode", "false"):
		add("useLegacyDatetimeCode", zoneOfServer)
	case is("useTimezone", "true"):
		add("useTimezone", zoneOfServer)
	case t.Options["driver"] == "com.mysql.cj.jdbc.Driver": // before 8.0.23 it always shifts
		found = append(found, shift{"--driver", zoneOfServer})
	}
	if is("forceConnectionTimeZoneToSession", "true") {
		add("forceConnectionTimeZoneToSession", zoneOfServer)
	}
	for _, name := range []string{"useJDBCCompliantTimezoneShift", "useGmtMillisForDatetimes"} {
		if is(name, "true") && !is("useLegacyDatetimeCode", "false") {
			add(name, utc)
		}
	}
	return found
}

var zoneOffset = lazyregexp.New(`^(?:GMT|UTC)?([+-])(\d\d?)(?::?(\d\d))?$`)

// offsetsOfName is offsetsOf for a name such as Europe/Berlin or GMT+8. It returns nil for an unknown one.
func offsetsOfName(name string) []int {
	if m := zoneOffset().FindStringSubmatch(name); m != nil {
		hours, _ := strconv.Atoi(m[1] + m[2]) // the pattern has only digits
		minutes, _ := strconv.Atoi(m[1] + "0" + m[3])
		return offsetsOf(time.FixedZone(name, (hours*60+minutes)*60))
	}
	zone, err := time.LoadLocation(name)
	if err != nil || name == "" {
		return nil
	}
	return offsetsOf(zone)
}
