package iceberg

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// An incremental run reads the files that the snapshots since its position have appended. No column is needed, so a row that
// arrives late is read like any other.

// bySnapshot is the only value of ReaderConfig.IncreColumn.
const bySnapshot = "snapshot"

// point is a place in the history of a table. Before the first snapshot it has the id noSnapshot.
type point struct {
	sequence int64
	table    string // its UUID
	id       int64
}

// String returns the location of an incremental job. It begins with the sequence number, so that later places sort after earlier ones.
func (p point) String() string { return fmt.Sprintf("%019d:%s:%d", p.sequence, p.table, p.id) }

func parsePoint(location string) (p point, ok bool) {
	_, err := fmt.Sscanf(strings.ReplaceAll(location, ":", " "), "%d %s %d", &p.sequence, &p.table, &p.id)
	return p, err == nil && p.String() == location
}

// pointOf takes nil for a table without a snapshot.
func (m *metadata) pointOf(s *snapshot) point {
	if s == nil {
		return point{table: m.UUID, id: noSnapshot}
	}
	return point{s.Sequence, m.UUID, s.ID}
}

// snapshotRange is what one incremental run reads.
type snapshotRange struct {
	until point
	// isWhole says that the run reads all rows that the table had at until. Otherwise it reads those that appends has added.
	isWhole bool
	appends []*snapshot
}

var _ interface {
	plugins.IncrementComparer
	plugins.RangeReader
} = (*reader)(nil)

// Grows implements plugins.IncrementalReader.
func (r *reader) Grows() string {
	switch branch := string(r.config.Snapshot); {
	case r.config.IncreColumn == "":
		return ""
	case branch != "" && branch != "main":
		return "the snapshots of " + branch + " in " + r.subject()
	}
	return "the snapshots of " + r.subject()
}

// Until implements plugins.IncrementalReader.
func (r *reader) Until(ctx context.Context) (location string, ok bool, _ error) {
	if r.Grows() == "" {
		return "", false, nil
	}
	s, err := r.selection(ctx)
	if err == nil {
		err = r.findRange(s)
	}
	if err != nil {
		return "", true, err
	}
	return r.increment.until.String(), true, nil
}

// Stream implements plugins.IncrementComparer.
func (r *reader) Stream() plugins.Stream {
	return plugins.Stream{Name: r.config.PositionName, Servers: [][]string{r.servers()}, Column: bySnapshot, Tables: []string{r.fullName()},
		Start: new(string(r.config.StartLocation)), Reread: r.config.Reread}
}

// Relate implements plugins.IncrementComparer. A reader has no condition, so all of them select the same rows.
func (r *reader) Relate(context.Context, plugins.Stream, string, string) (plugins.Relation, error) {
	return plugins.Same, nil
}

// Shares implements plugins.RangeReader.
func (r *reader) Shares(context.Context, plugins.Stream, string, string) (bool, error) {
	return true, nil
}

// Compare implements plugins.RangeReader.
func (r *reader) Compare(_, _ plugins.Stream) plugins.Relation { return plugins.Same }

// Locate implements plugins.RangeReader. It takes the id of a snapshot, a tag, a branch, or a location.
func (r *reader) Locate(ctx context.Context, value string) (string, error) {
	if _, ok := parsePoint(value); ok {
		return value, nil
	}
	m, err := r.existing(ctx, plugins.ReasonNotFound)
	if err != nil {
		return "", err
	}
	p, err := r.pointIn(m, value)
	return p.String(), err
}

func (r *reader) pointIn(m *metadata, value string) (point, error) {
	if p, ok := parsePoint(value); ok {
		return p, nil
	}
	id, _ := strconv.ParseInt(value, 10, 64) // no snapshot has the id 0
	if ref := m.Refs[value]; ref != nil {
		id = gjson.GetBytes(ref, "snapshot-id").Int()
	}
	if m.snapshot(id) == nil {
		return point{}, fault.Fatal(plugins.ReasonNotFound, "name the id of a snapshot, a tag or a branch", "%s has no snapshot %q", r.subject(), value)
	}
	return m.pointOf(m.snapshot(id)), nil
}

// findRange sets r.increment once.
func (r *reader) findRange(s selection) (err error) {
	if r.increment != nil {
		return nil
	}
	if s.Version == 1 {
		return fault.Fatal(plugins.ReasonSchema, "set its property format-version to 2", "%s has version 1, whose snapshots have no sequence numbers", r.subject())
	}
	found := &snapshotRange{until: s.pointOf(s.pinned)}
	if limit := r.setup.Until; limit != nil && *limit != "" {
		if found.until, err = r.pointIn(s.metadata, *limit); err != nil {
			return err
		}
	}
	start := r.setup.StartLocation
	if start == "" {
		start = string(r.config.StartLocation)
	}
	from := s.pointOf(nil)
	found.isWhole = start == ""
	if !found.isWhole {
		if from, err = r.pointIn(s.metadata, start); err != nil {
			return err
		}
	}
	if found.appends, err = r.appendsBetween(s.metadata, from, found); err == nil {
		r.increment = found
	}
	return err
}

// appendsBetween refuses a history that does not show which rows are new.
func (r *reader) appendsBetween(m *metadata, from point, to *snapshotRange) (appends []*snapshot, _ error) {
	anew := remedy.Hint("%s keeps a copy equal to any table. To read all rows again, empty the target, and call %s",
		remedy.Command("sync"), remedy.Command("position reset", remedy.AnyJob))
	if from.table != m.UUID || to.until.table != m.UUID {
		return nil, fault.Fatal(plugins.ReasonPosition, anew, "%s was created again since the last run", r.subject())
	}
	if to.until.id != noSnapshot && m.snapshot(to.until.id) == nil {
		return nil, fault.Fatal(plugins.ReasonPosition, anew, "snapshot %d of %s has expired", to.until.id, r.subject())
	}
	if to.isWhole {
		return nil, nil
	}
	head := *m
	head.Current = to.until.id
	later, isKnown := head.since(from.id)
	if !isKnown {
		return nil, fault.Fatal(plugins.ReasonPosition, anew, "the history of %s does not lead back to snapshot %d: later ones have expired, or it was rolled back", r.subject(), from.id)
	}
	before := from
	for _, s := range slices.Backward(later) {
		switch operation := s.Summary["operation"]; operation {
		case "append":
			appends = append(appends, s)
		case "replace": // a compaction
		default:
			return nil, r.refuseChange(operation, from, before, m.pointOf(s))
		}
		before = m.pointOf(s)
	}
	return appends, nil
}

// refuseChange stops at a snapshot that has removed rows. Also a mere delete counts, because some writers replace rows by
// a delete and an append.
func (r *reader) refuseChange(operation string, from, before, change point) error {
	skip := remedy.Hint("call %s", remedy.Command("position set", remedy.AnyJob, "--at", fmt.Sprint(change.id)))
	if before != from {
		skip = remedy.Hint("first load the appends before it with %s %s. Then %s", remedy.From.To(from.String()), remedy.Until.To(before.String()), skip)
	}
	return fault.Fatal(plugins.ReasonPosition, remedy.Hint("%s keeps a copy equal to such a table. To go on without that change, %s", remedy.Command("sync"), skip),
		"snapshot %d of %s is of the kind %q, but an incremental job reads only appended rows", change.id, r.subject(), operation)
}

// filesOf returns the files that the job reads, with the bounds of some fields.
func (r *reader) filesOf(ctx context.Context, s selection, bounded []int) (files []entry, _ error) {
	if r.Grows() == "" {
		return r.liveFiles(ctx, s.metadata, s.pinned, bounded...)
	}
	if err := r.findRange(s); err != nil {
		return nil, err
	}
	if until := r.increment.until.id; r.increment.isWhole {
		if until != noSnapshot && s.snapshot(until) == nil {
			return nil, fault.Fatal(plugins.ReasonSnapshotLost, remedy.Hint("%s", remedy.NewRun), "snapshot %d of %s has expired while the run was planned", until, r.subject())
		}
		return r.liveFiles(ctx, s.metadata, s.snapshot(until), bounded...)
	}
	for _, appended := range r.increment.appends {
		list, err := r.manifests(ctx, appended)
		if err != nil {
			return nil, err
		}
		for _, of := range list {
			if number(of["added_snapshot_id"]) != appended.ID {
				continue
			}
			entries, err := r.entries(ctx, s.metadata, of)
			if err != nil {
				return nil, err
			}
			for _, e := range entries {
				if e.status == statusAdded && e.snapshot == appended.ID { // a merged manifest also has older files
					e.bounds, e.details = boundsOf(e.details, bounded), nil
					files = append(files, e)
				}
			}
		}
	}
	return files, nil
}
