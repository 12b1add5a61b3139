package checkpoint

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/upgrade"
)

// Notices is what the notices of a job keep from one run to the next. Only jobs with receivers store it.
type Notices struct {
	// Route is the NoticeKey of the job's spec.
	Route string `json:"route,omitempty"`
	// Tables are the source's tables, in a job with many.
	Tables []string `json:"tables,omitempty"`
	// Columns has the types of the source by table and column. The only table of a job is "".
	Columns   map[string]map[string]string `json:"columns,omitempty"`
	Receivers map[string]Notified          `json:"receivers,omitempty"`
}

// Notified is what one receiver has been told about a job.
type Notified struct {
	IsFailing bool `json:"failing,omitempty"`
	// Failures are the times of the recent notices of failures, and Dirty is that of the last one of dirty rows.
	Failures []time.Time `json:"failures,omitempty"`
	Dirty    time.Time   `json:"dirty,omitzero"`
	// UnsentFailure, UnsentDirty and UnsentChanges wait for the next notice. The first is the JSON of one.
	UnsentFailure json.RawMessage `json:"unsent_failure,omitempty"`
	UnsentDirty   int64           `json:"unsent_dirty,omitempty"`
	UnsentChanges []string        `json:"unsent_changes,omitempty"`
	// HasUnsentSourceChange says that UnsentChanges has more than those of the target.
	HasUnsentSourceChange bool `json:"unsent_source_change,omitempty"`
	// Drifted has the count of each table with drift, as of the last notice of drift. Drift is the time of that notice.
	Drifted map[string]int64 `json:"drifted,omitempty"`
	Drift   time.Time        `json:"drift,omitzero"`
}

// Notices returns what PutNotices has stored last for a job, or the zero value. It also returns the name for PutNotices.
// Of several jobs with one name and different routes, the first one keeps that name.
func (r Root) Notices(ctx context.Context, name, route string) (_ Notices, storedAs string, _ error) {
	f, file := r.entryOf(noticeStore, name)
	n, err := getUnlessDamaged[Notices](ctx, f, file)
	switch {
	case err != nil:
		return Notices{Route: route}, name, ignoreAbsent(err)
	case route != "" && n.Route != "" && n.Route != route:
		return r.Notices(ctx, job.WithRoute(name, route), "")
	}
	n.Route = cmp.Or(n.Route, route)
	for receiver, told := range n.Receivers {
		told.HasUnsentSourceChange = told.HasUnsentSourceChange || upgrade.HasChangeOfSource(told.UnsentChanges)
		n.Receivers[receiver] = told
	}
	return *n, name, nil
}

// PutNotices replaces the Notices of a job.
func (r Root) PutNotices(ctx context.Context, name string, n Notices) error {
	f, file := r.entryOf(noticeStore, name)
	if err := fsys.MkdirAll(ctx, f.FS, f.Dir, dirPerm); err != nil {
		return err
	}
	return f.put(ctx, file, &n)
}
