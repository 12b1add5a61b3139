package jobsetting

import (
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// This file has the values of the setting sessionTimezone, and the note for a job that lacks it.

const (
	// SessionZoneKey is the name of the setting.
	SessionZoneKey = "sessionTimezone"
	// ZoneOfServer is the value for the zone in which a new session of the server begins.
	ZoneOfServer = "server"
	// SessionZoneReason marks the result of SessionZoneNote.
	SessionZoneReason plugins.Reason = "session zone"
)

var offset = lazyregexp.New(`^[+-](0\d|1[0-4]):[0-5]\d$`)

// IsZoneOffset reports whether a zone is written as +08:00.
func IsZoneOffset(zone string) bool { return offset().MatchString(zone) }

// IsUTC reports whether a name certainly stands for UTC.
func IsUTC(zone string) bool {
	return slices.Contains([]string{"UTC", "ETC/UTC", "GMT", "ETC/GMT", "+00:00"}, strings.ToUpper(zone))
}

// IsSessionZone reports whether the setting may have a value. "" stands for a job without it.
func IsSessionZone(value string) bool {
	if value == ZoneOfServer || IsZoneOffset(value) {
		return true
	}
	_, err := time.LoadLocation(value)
	return err == nil && value != "Local"
}

// SessionZoneNote says that something runs in UTC, such as "the SQL of the job". side is "source" or "target". Note returns nothing if
// the server is in UTC too, or if the job has chosen its zone.
func SessionZoneNote(setup plugins.Setup, what, side, serverZone string) []plugins.Finding {
	if !HasDefaultSessionZone(setup) || serverZone == "" || IsUTC(serverZone) {
		return nil
	}
	note := plugins.Finding{Severity: plugins.Note, Reason: SessionZoneReason, Text: what + " runs in UTC, but the " + side + " has the time zone " + serverZone}
	return []plugins.Finding{note.WithAdvice(remedy.Hint("%s runs it in that zone", remedy.Setting(SessionZoneKey, ZoneOfServer)))}
}

// HasDefaultSessionZone reports whether the SQL of a job runs in UTC only because the job names no zone.
func HasDefaultSessionZone(setup plugins.Setup) bool {
	return setup.SessionZone == "" && !setup.ToolSessions
}
