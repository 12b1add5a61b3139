package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// reportEnd prints how a run ended and returns its exit code.
func (e *env) reportEnd(ctx context.Context, run *runhandle.Run, r *job.Result, failOnEmpty bool) error {
	var sig signalError
	code := "" // the error code of the cause; empty after a signal
	switch {
	case r.State == job.StateKilled && errors.As(context.Cause(ctx), &sig):
		code = signalCode(sig.signal)
		r.ExitCode = errcode.ExitOf(code)
	case r.State == job.StateSucceeded && r.RowsWritten == 0 && r.Uncounted == "" && failOnEmpty && !hasRowsOfOldDay(r) && !run.HasCompletedRows:
		r.ExitCode = errcode.ExitEmpty
	}
	r.NoteRetry()
	e.ended = r
	e.useRowsHint(r)
	r.Hint, r.Advice = e.withStateFlag(r.Hint, r.Advice)
	for i, table := range r.Tables {
		r.Tables[i].Hint, r.Tables[i].Advice = e.withStateFlag(table.Hint, table.Advice)
	}
	e.warn(r.Warnings...)
	r.Warnings = e.warnings.List()
	printErr := e.printResult(ctx, run, r) // print the cause even if this fails
	if r.Cause != "" {
		report := errcode.ReportOfEnd(plugins.Permanent, r.Reason, r.Cause, r.Hint)
		report.Code = cmp.Or(code, report.Code)
		if err := report.Text(e.mask.Writer(e.stderr), e.verbose); err != nil {
			return fmt.Errorf("print cause: %w", err)
		}
	}
	switch {
	case printErr != nil:
		return e.reportUnprinted(r, printErr)
	case r.ExitCode != errcode.ExitOK:
		return reportedExit(r.ExitCode)
	}
	return nil
}

// writeEarlierLoads says that the counts are those of an earlier try, which only the ledger of the target has known.
func writeEarlierLoads(b *strings.Builder, r *job.Result) {
	if files := r.Files; files != nil {
		fmt.Fprintf(b, "files      %d new, %d loaded before\n", files.New, files.Loaded)
		if files.Bad > 0 {
			fmt.Fprintf(b, "left out   %s%s\n", phrase.Plural(files.Bad, "bad file"), pick.If(files.Behind > 0, ", and "+phrase.Plural(files.Behind, "later file"), ""))
		}
		for _, note := range files.Notes() {
			fmt.Fprintf(b, "%-10s %s\n", note[0], escapeLineFeeds(note[1]))
		}
	}
	if earlier := r.LoadedBefore; earlier != nil && earlier.Run != "" {
		fmt.Fprintf(b, "earlier    run %s has appended the same files; nothing was moved this time\n", escapeLineFeeds(earlier.Run))
	} else if earlier != nil {
		way := "--again KEY runs it again"
		if r.Files != nil {
			way = "a new run id loads the next files"
		}
		fmt.Fprintf(b, "earlier    the run has succeeded before, at %s; nothing was moved this time (%s)\n",
			earlier.Committed.Local().Format("2006-01-02 15:04:05 -07:00"), way)
		if earlier.ReplacedBy != "" {
			fmt.Fprintf(b, "           run %s has replaced its rows since\n", escapeLineFeeds(earlier.ReplacedBy))
		}
	}
	tables := 0
	for _, t := range r.Tables {
		if t.LoadedBefore != nil {
			tables++
		}
	}
	if tables > 0 {
		fmt.Fprintf(b, "earlier    an earlier try has loaded %d of %s; nothing was moved there this time\n", tables, phrase.Plural(len(r.Tables), "table"))
	}
}

// oldDays counts the tables that have stayed as they are, because their sync has written a later day.
func oldDays(r *job.Result) (tables int) {
	if r.IsOldDay {
		return 1
	}
	for _, t := range r.Tables {
		if t.IsOldDay {
			tables++
		}
	}
	return tables
}

// removedDays returns the most old days that the sync has removed from one table.
func removedDays(r *job.Result) int {
	days := r.RemovedDays
	for _, t := range r.Tables {
		days = max(days, t.RemovedDays)
	}
	return days
}

func hasRowsOfOldDay(r *job.Result) bool {
	return oldDays(r) > 0 && r.Changes != nil && r.Changes.Unchanged > 0
}

// reportUnprinted handles a result that could not be printed. A failed run keeps its exit code. A
// successful run returns an error that tells the caller not to repeat it.
func (e *env) reportUnprinted(r *job.Result, err error) error {
	report := errcode.ReportOf(err)
	if r.ExitCode == errcode.ExitOK {
		problem := errcode.New(report.Code, "", err)
		problem.Hint = "the run has succeeded: do not repeat it; weft resume " + e.runArguments(r.RunID) + " prints its result again"
		return problem
	}
	if err := report.Text(e.mask.Writer(e.stderr), e.verbose); err != nil {
		return fmt.Errorf("print error: %w", err)
	}
	return reportedExit(r.ExitCode)
}

// printResult prints a result to standard output.
func (e *env) printResult(ctx context.Context, run *runhandle.Run, r *job.Result) error {
	if e.output != "text" {
		return e.printObject(r)
	}
	j := e.describeJob(ctx, run, r)
	switch {
	case e.isPlain(e.stdout):
		return e.printText("summary", plainSummary(r, j))
	case hasOnlyCause(r):
		return e.printText("summary", summaryHead(r, j))
	}
	return e.printText("summary", summaryHead(r, j)+summaryDetails(r))
}

// hasOnlyCause reports whether a run has failed before it read a row, and its tables add nothing to its cause.
func hasOnlyCause(r *job.Result) bool {
	hasOwnResult := func(t job.TableResult) bool {
		return t.State != job.StateAccepted && t.Cause != r.Cause && t.Failure().Connection != r.Cause
	}
	return r.State == job.StateFailed && r.Cause != "" && r.Attempts == 0 && r.RowsRead == 0 && r.Uncounted == "" &&
		!slices.ContainsFunc(r.Tables, hasOwnResult)
}

// maxOutputs is how many outputs a summary names.
const maxOutputs = 5

// summaryDetails are the lines of a summary below its head. Scripts may read them, so they keep their labels and their order.
func summaryDetails(r *job.Result) string {
	var b strings.Builder
	took := time.Duration(r.DurationMillis) * time.Millisecond
	if len(r.Tables) > 0 {
		fmt.Fprintf(&b, "tables     %s\n", tableCounts(r.Tables))
	}
	if r.Rounds == nil {
		writeCounts(&b, r, took)
	}
	writeLastRound(&b, r.Rounds, len("tables     "))
	if r.RecentTables > 0 {
		fmt.Fprintf(&b, "promise    weaker for %s: %s\n", phrase.Plural(r.RecentTables, "table"), weaker.RecentRows.Message())
	}
	writeWeaker(&b, r.Weaker)
	if tables := oldDays(r); tables > 0 {
		fmt.Fprintf(&b, "old day    kept in %s: a later day exists, so nothing was written there\n", phrase.Plural(tables, "table"))
	}
	if days := removedDays(r); days > 0 {
		fmt.Fprintf(&b, "removed    %s, because of --keep-days\n", phrase.Plural(days, "old day"))
	}
	if r.Log != nil {
		fmt.Fprintf(&b, "log        %s\n", logText(r))
	}
	writeAudit(&b, r.Log, len("tables     "))
	if !r.CurrentAsOf.IsZero() {
		fmt.Fprintf(&b, "current    as of %s\n", r.CurrentAsOf.Local().Format("2006-01-02 15:04:05 -07:00"))
	}
	if r.ComparedBecause != "" {
		fmt.Fprintf(&b, "compared   %s\n", escapeLineFeeds(r.ComparedBecause))
	}
	if r.Remedy != "" {
		fmt.Fprintf(&b, "remedy     %s\n", escapeLineFeeds(r.Remedy))
	}
	writeZones(&b, r.SessionZone, r.AssumedZone)
	writeSlowWays(&b, r.Slower)
	writeSchemaChanges(&b, r)
	if r.Range != nil {
		fmt.Fprintf(&b, "range      %s\n", escapeLineFeeds(r.Range.String()))
	}
	if r.Guarantee != "" {
		fmt.Fprintf(&b, "guarantee  %s\n", r.Guarantee)
	}
	writeEarlierLoads(&b, r)
	if view := keptConsistencyText(r); view != "" {
		fmt.Fprintf(&b, "source     %s\n", view)
	}
	if r.State == job.StateSucceeded && r.Uncounted == "" { // else nothing was verified, or the outcome is unknown
		writeVerified(&b, r)
	}
	writeDirty(&b, r)
	writeAdjusted(&b, r)
	for i, output := range r.Outputs {
		if len(r.Tables) > 0 { // their list names the targets
			break
		}
		if i == maxOutputs {
			fmt.Fprintf(&b, "           ... and %d more\n", len(r.Outputs)-maxOutputs)
			break
		}
		fmt.Fprintf(&b, "output     %s\n", escapeLineFeeds(output))
	}
	if len(r.Tables) > 0 {
		writeTables(&b, r.RunID, r.Tables, shownTables)
	}
	writeLacks(&b, "lacks", r.Lacks)
	return b.String()
}

// writeCounts says how much was moved.
func writeCounts(b *strings.Builder, r *job.Result, took time.Duration) {
	if r.Uncounted != "" {
		fmt.Fprintf(b, "rows       not known: %s\n", r.Uncounted)
		return
	}
	if c := r.Changes; c != nil {
		fmt.Fprintf(b, "rows       %d read, %d dirty, %d filtered\n", r.RowsRead, r.RowsDirty, r.RowsFiltered)
		fmt.Fprintf(b, "changes    %d inserted, %d updated, %d deleted, %d unchanged\n", c.Inserted, c.Updated, c.Deleted, c.Unchanged)
	} else {
		fmt.Fprintf(b, "rows       %d read, %d written, %d dirty, %d filtered\n", r.RowsRead, r.RowsWritten, r.RowsDirty, r.RowsFiltered)
	}
	fmt.Fprintf(b, "bytes      %s read, %s written\n", shortBytes(r.BytesRead), shortBytes(r.BytesWritten))
	if seconds := took.Seconds(); seconds > 0 && r.MasterAttempts <= 1 { // the time is that of the last master alone
		fmt.Fprintf(b, "speed      %s rows/s, %s/s\n", shortCount(int64(float64(r.RowsRead)/seconds)), shortBytes(int64(float64(r.BytesRead)/seconds)))
	}
	divided := ""
	if r.Divided > 0 {
		divided = fmt.Sprintf(" (%d divided)", r.Divided)
	}
	fmt.Fprintf(b, "splits     %d%s in %s", r.Splits, divided, phrase.Plural(r.Attempts, "attempt"))
	if r.ApplicationID != "" {
		fmt.Fprintf(b, ", by %s", phrase.Plural(int(r.MasterAttempts), "ApplicationMaster"))
	}
	b.WriteByte('\n')
}

func writeVerified(b *strings.Builder, r *job.Result) {
	fmt.Fprintf(b, "verify     %s", r.Verify)
	if r.Hash != "" {
		fmt.Fprintf(b, ", hash %s", r.Hash)
	}
	if r.VerifyNote != "" {
		fmt.Fprintf(b, " (%s)", r.VerifyNote)
	} else if r.Verify == "conserved" {
		b.WriteString(" (each row that was read is accounted for)")
	}
	b.WriteByte('\n')
}

func writeZones(b *strings.Builder, notes ...string) {
	for _, note := range notes {
		if note != "" {
			fmt.Fprintf(b, "time zone  %s\n", escapeLineFeeds(note))
		}
	}
}

// maxWeakerTables is how many tables a summary names for one weaker guarantee.
const maxWeakerTables = 3

// writeWeaker lists the weaker guarantees that no other line of the summary shows.
func writeWeaker(b *strings.Builder, ways weaker.List) {
	haveOwnLines := []weaker.Code{weaker.DirtyRows, weaker.RecentRows, weaker.AtLeastOnce, weaker.SnapshotLost}
	for _, way := range ways {
		if slices.Contains(haveOwnLines, way.Code) {
			continue
		}
		text := way.Message
		if len(way.Tables) > maxWeakerTables {
			text += " (" + strings.Join(way.Tables[:maxWeakerTables], ", ") + " and more)"
		} else if len(way.Tables) > 0 {
			text += " (" + strings.Join(way.Tables, ", ") + ")"
		}
		fmt.Fprintf(b, "weaker     %s\n", escapeLineFeeds(text))
	}
}

// maxSlowWays is how many slower ways a summary names.
const maxSlowWays = 3

// writeSlowWays says where the run has fallen back to a slower way, and why.
func writeSlowWays(b *strings.Builder, ways []job.SlowWay) {
	for i, way := range ways {
		if i == maxSlowWays {
			b.WriteString("           ... and more (-o json names them)\n")
			break
		}
		text := way.Message
		if way.Table != "" {
			text = way.Table + ": " + text
		}
		fmt.Fprintf(b, "slower     %s\n", escapeLineFeeds(text))
	}
}

// maxAdjusted is how many changes a summary names.
const maxAdjusted = 10

// writeAdjusted says which values were changed to fit their columns.
func writeAdjusted(b *strings.Builder, r *job.Result) {
	if r.AdjustedValues > 0 && len(r.Tables) > 0 {
		fmt.Fprintf(b, "adjusted   %s: weft status %s --table NAME shows those of a table\n", phrase.Plural(int(r.AdjustedValues), "value"), r.RunID)
	}
	for i, a := range r.Adjusted {
		if i == maxAdjusted {
			fmt.Fprintf(b, "           ... and %d more changes (-o json names them)\n", len(r.Adjusted)-i)
			break
		}
		fmt.Fprintf(b, "adjusted   %s: %s\n", phrase.Plural(int(a.Values), "value"), escapeLineFeeds(a.String()))
	}
}

// writeDirty shows one dirty row for each reason, and says where they all are.
func writeDirty(b *strings.Builder, r *job.Result) {
	codes := slices.SortedFunc(maps.Keys(r.DirtyExamples), func(a, b plugins.RowCode) int {
		return cmp.Or(cmp.Compare(r.DirtyReasons[b], r.DirtyReasons[a]), cmp.Compare(a, b))
	})
	for _, code := range codes {
		fmt.Fprintf(b, "dirty      %s: %s\n", phrase.Plural(int(r.DirtyReasons[code]), "row"), escapeLineFeeds(r.DirtyExamples[code]))
		if advice := phrase.DirtyAdvice(code, r.Facts.FrontEnd).String(); advice != "" {
			fmt.Fprintf(b, "           = %s\n", advice)
		}
	}
	switch {
	case r.RowsDirty == 0:
		return
	case r.Dirty == nil:
		fmt.Fprintf(b, "dirty      weft dirty %s\n", r.RunID)
		return
	}
	if len(r.Dirty.Statements) > 0 {
		b.WriteString("dirty      no metastore is configured: the table is made in Hive by\n")
		for _, statement := range r.Dirty.Statements {
			fmt.Fprintf(b, "           %s;\n", statement)
		}
	}
	for _, text := range []string{r.Dirty.Query, r.Dirty.Files} {
		if text != "" {
			fmt.Fprintf(b, "dirty      %s\n", text)
		}
	}
}

// keptConsistencyText describes the consistency that a run reached; "" if it asked for no snapshot.
func keptConsistencyText(r *job.Result) string {
	switch {
	case r.Degraded != "":
		return "split: the snapshot was lost (" + r.Degraded + ")"
	case r.Consistency != string(plugins.ConsistencySnapshot):
		return ""
	case r.Snapshot != "":
		return "snapshot as of " + r.Snapshot
	}
	return "snapshot"
}
