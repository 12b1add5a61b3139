package monitor

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

const (
	producer    = "https://github.com/weft-hadoop/weft"
	eventSchema = "https://openlineage.io/spec/2-0-2/OpenLineage.json#/$defs/RunEvent"
)

// object is a part of an event.
type object = map[string]any

// facet completes the fields of a standard facet.
func facet(kind, version string, fields object) object {
	fields["_producer"], fields["_schemaURL"] = producer, "https://openlineage.io/spec/facets/"+version+"/"+kind+".json#/$defs/"+kind
	return fields
}

// tableUUID derives the id of a table from that of its execution, so that every process finds the same.
func tableUUID(run, table string) string {
	const timeDigits = len("01234567-89ab-")
	sum := sha256.Sum256([]byte(run + table))
	return run[:min(len(run), timeDigits)] + uuidTail(sum[:])
}

// uuidTail writes ten bytes as the last three groups of a UUID, with version and variant.
func uuidTail(b []byte) string {
	return fmt.Sprintf("%02x%02x-%02x%02x-%x", b[0]&0x0f|0x70, b[1], b[2]&0x3f|0x80, b[3], b[4:10])
}

// lineage makes the events of one execution. The table "" is the whole run.
type lineage struct {
	o  Options
	to *receiver

	mu sync.Mutex
	// open has the tables that have started and not ended, and ended the others that are known.
	open  map[string]*datasets
	ended map[string]bool
}

func newLineage(ctx context.Context, o Options) *lineage {
	s := o.Settings.Lineage
	to := destination{subject: "lineage", url: s.URL, header: http.Header{"Content-Type": {"application/json"}}}
	if u, err := url.Parse(s.URL); err == nil && strings.Trim(u.Path, "/") == "" {
		to.url = u.JoinPath("api/v1/lineage").String()
	}
	if s.APIKey != "" {
		to.header.Set("Authorization", "Bearer "+s.APIKey)
	}
	return &lineage{o: o, to: newReceiver(ctx, to, o.Log), open: make(map[string]*datasets), ended: make(map[string]bool)}
}

// start sends START. spec is nil if the data sets are unknown, and plan if their columns are.
func (l *lineage) start(table string, spec *job.Spec, plan *job.Plan) {
	d := new(datasets)
	if spec != nil {
		d = describe(spec, l.o.Registry, l.o.Run, plan)
	}
	l.mu.Lock()
	l.open[table] = d
	l.mu.Unlock()
	at := time.Now()
	if table == "" {
		at = l.o.Settings.Launched
	}
	l.send("START", at, table, d, object{})
}

// end sends the last event of a table. One that has failed before its plan gets its START first.
func (l *lineage) end(t job.TableResult, at time.Time) {
	l.mu.Lock()
	d, hasStarted := l.open[t.Table]
	delete(l.open, t.Table)
	l.ended[t.Table] = true
	l.mu.Unlock()
	if !hasStarted {
		d = new(datasets)
		if spec := l.o.Spec; spec != nil { // else the process that has executed the run has sent it
			if !spec.HasTables() {
				d = describe(spec, l.o.Registry, l.o.Run, nil)
			}
			l.send("START", at.Add(-time.Duration(t.DurationMillis+1)*time.Millisecond), t.Table, d, object{})
		}
	}
	d.addCounts(t.Counters)
	switch t.State {
	case job.StateSucceeded:
		l.send("COMPLETE", at, t.Table, d, object{})
	case job.StateKilled:
		l.send("ABORT", at, t.Table, d, object{})
	default:
		message := fmt.Sprintf("exit code %d, reason: %s; weft status %s shows the cause", t.ExitCode, cmp.Or(string(t.Reason), "unknown"), l.o.Run)
		l.send("FAIL", at, t.Table, d, object{"errorMessage": facet("ErrorMessageRunFacet", "1-0-1", object{"message": message, "programmingLanguage": "Go"})})
	}
}

// endRun sends the last event of the run, and those of the tables that a lost master has left open.
func (l *lineage) endRun(r *job.Result, at time.Time) {
	for _, t := range r.Tables {
		l.mu.Lock()
		isOpen := !l.ended[t.Table] && (t.State == job.StateFailed || t.State == job.StateKilled)
		l.mu.Unlock()
		if isOpen {
			t.Reason = cmp.Or(t.Reason, r.Reason)
			l.end(t, at)
		}
	}
	l.end(job.TableResultOf(&job.Table{}, r), at)
}

func (l *lineage) send(kind string, at time.Time, table string, d *datasets, facets object) {
	s := l.o.Settings
	self := job.LineageRun{Namespace: s.Lineage.Namespace, Job: l.o.Job, UUID: s.UUID}
	parent, _ := job.ParseLineageRun(s.Lineage.Parent) // both are zero if there is none
	root, _ := job.ParseLineageRun(s.Lineage.RootParent)
	root, jobType := cmp.Or(root, parent, self), "JOB"
	if table != "" {
		parent, jobType = self, "TABLE"
		self.Job, self.UUID = self.Job+"."+table, tableUUID(s.UUID, table)
	}
	if parent.UUID != "" {
		facets["parent"] = facet("ParentRunFacet", "1-2-0", reference(parent))
		facets["parent"].(object)["root"] = reference(root)
	}
	facets["tags"] = facet("TagsRunFacet", "1-0-0", object{"tags": []object{{"key": "weft_run_id", "value": l.o.Run, "source": "INTEGRATION"}}})
	body, err := json.Marshal(object{"eventType": kind, "eventTime": at.UTC().Format("2006-01-02T15:04:05.000Z"), "producer": producer, "schemaURL": eventSchema,
		"run": object{"runId": self.UUID, "facets": facets},
		"job": object{"namespace": self.Namespace, "name": self.Job, "facets": object{
			"jobType": facet("JobTypeJobFacet", "2-0-4", object{"processingType": "BATCH", "integration": "WEFT", "jobType": jobType})}},
		"inputs": append([]object{}, d.inputs...), "outputs": append([]object{}, d.outputs...)})
	if err != nil {
		l.o.Log.Warn("an event was not sent", "subject", "lineage", "err", err)
		return
	}
	l.to.send(http.MethodPost, body)
}

func reference(r job.LineageRun) object {
	return object{"run": object{"runId": r.UUID}, "job": object{"namespace": r.Namespace, "name": r.Job}}
}
