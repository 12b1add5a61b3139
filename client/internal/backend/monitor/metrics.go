package monitor

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// figures are the state of a run, from which its metrics are written.
type figures struct {
	tracker.Snapshot
	job      string
	at       time.Time
	exitCode int
	// dirty counts by code; nil while the run is active.
	dirty        map[plugins.RowCode]int64
	changes      *plugins.Changes // nil unless a sync has ended
	recentTables int
	log          *changelog.Report // nil unless a run that reads a log has ended
	tables       []job.TableResult
	maxTables    int
	successes    checkpoint.Successes
}

// addStream gives a round that follows a log the figures that others have at their end. A table has succeeded as of the
// time until which it has all changes.
func (f *figures) addStream(tables map[string]job.TableResult) {
	s := f.Stream
	f.log, f.changes = &s.Log, &s.Changes
	if s.AsOf.After(f.successes.Job) {
		f.successes.Job = s.AsOf
	}
	times := map[string]time.Time{}
	maps.Copy(times, f.successes.Tables)
	for _, t := range s.Tables {
		if t.AsOf.After(times[t.Name]) {
			times[t.Name] = t.AsOf
		}
		if _, hasRun := tables[t.Name]; !hasRun && t.State == tracker.TableStreaming {
			tables[t.Name] = job.TableResult{Table: t.Name, State: job.StateRunning, Changes: &t.Changes}
		}
	}
	f.successes.Tables = times
}

// jobLabel names the job. Prometheus uses "job" for its own targets, and would rename that label.
const jobLabel = "weft_job"

// text is metrics in the text format of Prometheus.
type text struct {
	data []byte
	job  string
	// name and header are those of the current family. The header is written before its first sample.
	name, header string
}

func (t *text) family(name, kind, help string) *text {
	t.name, t.header = name, "# HELP "+name+" "+help+"\n# TYPE "+name+" "+kind+"\n"
	return t
}

// sample adds a value. labels are pairs of name and value.
func (t *text) sample(value float64, labels ...string) *text {
	t.data, t.header = append(t.data, t.header+t.name...), ""
	if t.job != "" || len(labels) > 0 {
		t.data = append(t.data, "{"+jobLabel+`="`...)
		t.escape(t.job)
		for pair := range slices.Chunk(labels, 2) {
			t.data = append(t.data, `",`+pair[0]+`="`...)
			t.escape(pair[1])
		}
		t.data = append(t.data, `"}`...)
	}
	t.data = append(strconv.AppendFloat(append(t.data, ' '), value, 'f', -1, 64), '\n')
	return t
}

func (t *text) escape(value string) {
	for _, c := range []byte(validText(value)) {
		switch c {
		case '\\', '"':
			t.data = append(t.data, '\\', c)
		case '\n':
			t.data = append(t.data, `\n`...)
		default:
			t.data = append(t.data, c)
		}
	}
}

// validText returns text in UTF-8. Other names, such as those of files in GBK, are quoted and so stay distinct.
func validText(value string) string {
	if strings.ToValidUTF8(value, "") != value {
		return strconv.Quote(value)
	}
	return value
}

func (t *text) rows(c plugins.Counters, changes *plugins.Changes, labels ...string) {
	t.sample(float64(c.RowsRead), append(labels, "result", "read")...)
	t.sample(float64(c.RowsWritten), append(labels, "result", "written")...)
	t.sample(float64(c.RowsFiltered), append(labels, "result", "filtered")...)
	if changes != nil {
		t.sample(float64(changes.Inserted), append(labels, "result", "inserted")...)
		t.sample(float64(changes.Updated), append(labels, "result", "updated")...)
		t.sample(float64(changes.Deleted), append(labels, "result", "deleted")...)
		t.sample(float64(changes.Unchanged), append(labels, "result", "unchanged")...)
	}
}

func (t *text) stages(reader, writer float64, labels ...string) {
	t.sample(reader, append(labels, "stage", "reader")...)
	t.sample(writer, append(labels, "stage", "writer")...)
}

func seconds(t time.Time) float64 { return float64(t.UnixMilli()) / 1000 }

func oneIf(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

// ofRun returns all metrics but the times of successes. The families of the whole run always have a sample, so that a
// push replaces those of the last run.
func (f *figures) ofRun() []byte {
	t, state := &text{job: f.job}, job.State(f.State)
	t.family("weft_run_state", "gauge", "1 for the state of the job's newest run, 0 for the others.").sample(oneIf(!state.Final()), "state", "running")
	for _, s := range []job.State{job.StateSucceeded, job.StateFailed, job.StateKilled} {
		t.sample(oneIf(s == state), "state", strings.ToLower(string(s)))
	}
	t.family("weft_run_exit_code", "gauge", "The exit code of the run; 0 while it is active.").sample(float64(f.exitCode))
	t.family("weft_run_duration_seconds", "gauge", "The time since the run began or was last continued.").sample(f.ElapsedSeconds)
	t.family("weft_run_progress_ratio", "gauge", "The estimated share of the work that is done, from 0 to 1.").sample(max(f.Percent, 0) / 100)
	t.family("weft_run_report_timestamp_seconds", "gauge", "When these figures were taken; after a run, its end.").sample(seconds(f.at))
	t.family("weft_rows_total", "counter", "Rows of the run. Only a sync has inserted, updated, deleted and unchanged rows.").rows(f.Counters, f.changes)
	t.family("weft_bytes_total", "counter", "Bytes that the run has read and written.").stages(float64(f.BytesRead), float64(f.BytesWritten))
	f.dirtyRows(t.family("weft_dirty_rows_total", "counter", "Dirty rows of the run, by their code. The code is any while the run is active, or if the codes are not known."))
	t.family("weft_stage_wait_seconds_total", "counter", "How long each stage has waited for the other, in all slots; 0 if a client reports the run.").stages(f.ReaderWaitSeconds, f.WriterWaitSeconds)
	t.family("weft_splits", "gauge", "Splits of the run, which are the parts of the source that are read in parallel.").sample(float64(f.SplitsDone), "state", "done").
		sample(float64(f.SplitsRunning), "state", "running").sample(float64(max(f.Splits-f.SplitsDone-f.SplitsRunning, 0)), "state", "open")
	t.family("weft_split_attempts_total", "counter", "Attempts of all splits.").sample(float64(f.SplitAttempts))
	t.family("weft_am_attempt", "gauge", "The number of ApplicationMasters, or local processes, that the run has had.").sample(float64(f.Attempt))
	t.family("weft_containers", "gauge", "Containers that the run has.").sample(float64(f.Containers))
	log := cmp.Or(f.log, &changelog.Report{})
	t.log(log)
	t.comparedTables(log.ComparedTables, f.maxTables)
	t.audit(log.Audit, f.maxTables)

	n, shown := cmp.Or(f.Tables, &tracker.Tables{}), f.shownTables()
	t.family("weft_tables", "gauge", "Tables of a run with many tables.").sample(float64(n.Succeeded), "state", "succeeded").
		sample(float64(n.Failed), "state", "failed").sample(float64(n.Total-n.Succeeded-n.Failed), "state", "open")
	t.family("weft_recent_tables", "gauge", "Tables of which a sync has read only the recent rows.").sample(float64(f.recentTables))
	t.family("weft_tables_omitted", "gauge", "Tables that have no series because of metrics.maxTables.").sample(float64(len(f.tables) - len(shown)))
	each := func(name, kind, help string, samples func(r job.TableResult)) {
		t.family(name, kind, help)
		for _, r := range shown {
			samples(r)
		}
	}
	each("weft_table_failed", "gauge", "1 if the table has failed in the run.", func(r job.TableResult) {
		t.sample(oneIf(r.State == job.StateFailed), "table", r.Table)
	})
	each("weft_table_rows_total", "counter", "Rows of the table in the run.", func(r job.TableResult) { t.rows(r.Counters, r.Changes, "table", r.Table) })
	each("weft_table_bytes_total", "counter", "Bytes of the table in the run.", func(r job.TableResult) {
		t.stages(float64(r.BytesRead), float64(r.BytesWritten), "table", r.Table)
	})
	each("weft_table_dirty_rows_total", "counter", "Dirty rows of the table in the run.", func(r job.TableResult) { t.sample(float64(r.RowsDirty), "table", r.Table) })
	each("weft_table_duration_seconds", "gauge", "How long the table took; 0 until it has ended.", func(r job.TableResult) {
		t.sample(float64(r.DurationMillis)/1000, "table", r.Table)
	})
	return t.data
}

func (t *text) log(r *changelog.Report) {
	orUnlimited := func(left *int64) float64 {
		if left == nil {
			return -1
		}
		return float64(*left)
	}
	t.family("weft_log_delay_seconds", "gauge", "The replication lag: how long the oldest change of the source's log has waited.").sample(r.DelaySeconds())
	t.family("weft_log_retained_bytes", "gauge", "The log that the source keeps.").sample(float64(r.RetainedBytes), "slot", r.Slot)
	t.family("weft_log_left_bytes", "gauge", "The log that may be written before the position is lost; -1 without a limit.").sample(orUnlimited(r.LeftBytes))
	t.family("weft_log_left_seconds", "gauge", "The time after the run in which the log is kept; -1 without a limit.").sample(orUnlimited(r.LeftSeconds))
}

// comparedTables counts all tables, and gives the first ones a series each.
func (t *text) comparedTables(tables []changelog.ComparedTable, most int) {
	t.family("weft_log_compared_tables", "gauge", "Tables that a sync by log reads whole again and again.").sample(float64(len(tables)))
	t.family("weft_table_compared", "gauge", "1 if a sync by log reads the table whole again and again. The reason is compared_code of the JSON output.")
	for _, table := range tables[:min(len(tables), most)] {
		t.sample(1, "table", table.Table, "reason", table.Code)
	}
}

// audit sums all tables up, and gives the worst ones a series each.
func (t *text) audit(tables []audit.Status, most int) {
	sum := audit.Summarize(tables)
	t.family("weft_audit_overdue_tables", "gauge", "Tables whose audit has not kept its period.").sample(float64(sum.Overdue))
	t.family("weft_audit_differing_rows", "gauge", "Rows that differ from the source, and that the audit may not repair.").sample(float64(sum.Differing))
	t.family("weft_audit_repaired_rows_total", "counter", "Rows that the audit has repaired since the initial load.").sample(float64(sum.RepairedEver))
	shown := audit.WorstFirst(tables)[:min(len(tables), most)]
	t.family("weft_table_proved_timestamp_seconds", "gauge", "The time as of which all rows of the table are proved equal to the source.")
	for _, table := range shown {
		if !table.Proved.IsZero() {
			t.sample(seconds(table.Proved), "table", table.Table)
		}
	}
	t.family("weft_table_repaired_rows_total", "counter", "Rows of the table that the audit has repaired since the initial load.")
	for _, table := range shown {
		t.sample(float64(table.Repaired), "table", table.Table)
	}
}

// dirtyRows adds the dirty rows by code. Codes are used only if they add up to the count of the run.
func (f *figures) dirtyRows(t *text) {
	var sum int64
	for _, rows := range f.dirty {
		sum += rows
	}
	if sum == 0 || sum != f.RowsDirty {
		t.sample(float64(f.RowsDirty), "code", "any")
		return
	}
	for _, code := range slices.Sorted(maps.Keys(f.dirty)) {
		t.sample(float64(f.dirty[code]), "code", string(code))
	}
}

// shownTables returns the tables that get series: the failed ones, then those with dirty rows, then by name. The
// order keeps the series the same from run to run.
func (f *figures) shownTables() []job.TableResult {
	slices.SortFunc(f.tables, func(a, b job.TableResult) int {
		return cmp.Or(cmp.Compare(oneIf(b.State == job.StateFailed), oneIf(a.State == job.StateFailed)),
			cmp.Compare(oneIf(b.RowsDirty > 0), oneIf(a.RowsDirty > 0)), strings.Compare(a.Table, b.Table))
	})
	return f.tables[:min(len(f.tables), f.maxTables)]
}

// ofSuccesses returns the times of the last successes that are known; the oldest, if there are too many tables.
func (f *figures) ofSuccesses() []byte {
	t, s := &text{job: f.job}, f.successes
	if t.family("weft_last_success_timestamp_seconds", "gauge", "The end of the job's last successful run; absent before the first. A failed run does not erase it."); !s.Job.IsZero() {
		t.sample(seconds(s.Job))
	}
	t.family("weft_table_last_success_timestamp_seconds", "gauge", "The end of the last run in which the table has succeeded.")
	names := slices.SortedFunc(maps.Keys(s.Tables), func(a, b string) int { return cmp.Or(s.Tables[a].Compare(s.Tables[b]), strings.Compare(a, b)) })
	for _, name := range names[:min(len(names), f.maxTables)] {
		t.sample(seconds(s.Tables[name]), "table", name)
	}
	return t.data
}
