package sqlread

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// ZonedDatabase is a Database whose sessions have a time zone.
type ZonedDatabase interface {
	// ServerZone names the zone in which a new session begins; "" if it is unknown.
	ServerZone(ctx context.Context, endpoint int) (string, error)
	// FindComputed names what the server computes when a table is read, such as "the view daily"; "" if there is nothing.
	FindComputed(ctx context.Context, endpoint int, t sqlconn.Table) (string, error)
}

// NoteZone tells a job that its SQL, or that of its view, does not run in the zone of the server. It follows Describe.
func (r *Reader) NoteZone(ctx context.Context) ([]plugins.Finding, error) {
	db, hasZones := r.db.(ZonedDatabase)
	if !hasZones || !jobsetting.HasDefaultSessionZone(r.Setup) {
		return nil, nil
	}
	const op = "ask for the time zone of the source"
	zone, err := db.ServerZone(ctx, 0)
	if zone == "" || jobsetting.IsUTC(zone) {
		return nil, r.db.WrapError(op, err)
	}
	what, first := "the SQL of the job", r.Job.Endpoints[0]
	hasOwnSQL := len(first.Queries) > 0 || strings.TrimSpace(r.Job.Where+r.Job.SelectedExpressions()) != ""
	if !hasOwnSQL {
		if what, err = db.FindComputed(ctx, 0, first.Tables[0]); what == "" {
			return nil, r.db.WrapError(op, err)
		}
	}
	return jobsetting.SessionZoneNote(r.Setup, what, "source", zone), nil
}
