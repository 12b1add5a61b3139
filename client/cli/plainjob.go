package cli

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// plainJob is what the summary says about the job of a run. Only a terminal gets rerun. The zero value says nothing.
type plainJob struct {
	source, rerun string
}

// from returns the part of a sentence that names the source.
func (j plainJob) from() string { return pick.If(j.source == "", "", " from "+j.source) }

func (j plainJob) rerunLine() string { return pick.If(j.rerun == "", "", j.rerun+"\n") }

// plainJobTimeout keeps a state folder that does not answer from holding up the summary.
const plainJobTimeout = 5 * time.Second

// describeJob reads the job from the folder of a run. It says nothing if that folder cannot be read.
func (e *env) describeJob(ctx context.Context, run *runhandle.Run, r *job.Result) plainJob {
	if run == nil {
		return plainJob{}
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), plainJobTimeout) // a signal may have ended the run
	defer cancel()
	masked, err := run.Spec(ctx)
	if err != nil {
		return plainJob{}
	}
	j := plainJob{source: escapeLineFeeds(sourceText(masked))}
	if !e.isPlain(e.stdout) {
		return j
	}
	registry, err := plugins.NewRegistry(e.builtIns()...)
	if err != nil {
		return j
	}
	facts := jobledger.Options{Spec: masked, Registry: registry, Run: "check"}.Reruns()
	j.rerun = rerunSentence(masked, facts, r)
	return j
}

// sourceText names a source without its login, as in db1/shop/orders.
func sourceText(masked *job.Spec) string {
	if masked.ReadsPipe() {
		return "a pipe"
	}
	source, _ := route.Endpoints(masked)
	parts := slices.DeleteFunc([]string{source.Host, source.Database, source.ShownObject()}, func(part string) bool { return part == "" })
	for i := 1; i < len(parts); i++ {
		parts[i] = strings.TrimPrefix(parts[i], "/")
	}
	text := fromWorkingFolder(strings.Join(parts, "/"))
	for _, second := range []string{"path.1", "object.1", "table.1", "connection.0.table.1", "connection.1"} {
		if gjson.GetBytes(masked.Reader.Config, second).Exists() {
			return text + " and others"
		}
	}
	return cmp.Or(text, "the reader "+source.Plugin)
}

// fromWorkingFolder shortens the path or the URL of a local file that is below the working folder.
func fromWorkingFolder(place string) string {
	dir, err := os.Getwd()
	if below, isBelow := strings.CutPrefix(strings.TrimPrefix(place, "file://"), dir+"/"); err == nil && isBelow {
		return below
	}
	return place
}

// rerunSentences say what the command of a run does if it is given again.
var rerunSentences = map[jobledger.Rerun]string{
	jobledger.RerunSyncs:         "A rerun is safe: it brings the target up to date.",
	jobledger.RerunReplaces:      "A rerun is safe: it replaces the rows of this run.",
	jobledger.RerunWritesByKey:   "A rerun is safe: the target keeps one row for each key.",
	jobledger.RerunTakesNewFiles: "A rerun is safe: it leaves out the files that are loaded.",
	jobledger.RerunContinues:     "A rerun is safe: it continues after the rows that are loaded.",
	jobledger.RerunVaries:        "A rerun is safe: it adds no row twice.",
	jobledger.RerunIsRefused:     "A rerun is safe: weft refuses it if the target has rows.",
	jobledger.RerunIsUnknown:     "A rerun may not be safe: weft cannot tell what it does to the rows of this run.",
	jobledger.RerunRunsOwnSQL:    "A rerun may not be safe: that depends on the job's preSql and postSql.",
	jobledger.RerunDoubles:       "A rerun is not safe: it can append the same rows again.",
}

// rerunSentence says whether the command that has started a run can be given again without doubling a row.
func rerunSentence(spec *job.Spec, facts jobledger.RerunFacts, r *job.Result) string {
	hasSucceeded, isNamed := r.State == job.StateSucceeded, spec.Start.IsNamed
	switch {
	case spec.WritesPipe() && hasSucceeded && slices.ContainsFunc(r.Outputs, isWorkbookName): // its sheets are written as a pipe is
		return "A rerun is safe: with --replace it writes the workbook again, and otherwise weft refuses it."
	case spec.WritesPipe() && hasSucceeded:
		return "A rerun changes no table: it only sends the rows again."
	case spec.WritesPipe():
		return "A rerun is safe: this run has sent no rows."
	case hasSucceeded && isNamed && facts.Rerun > jobledger.RerunIsRefused:
		return "A rerun is safe with the same --run-id; with another id it may add the same rows again."
	case hasSucceeded && isNamed:
		return rerunSentences[jobledger.RerunVaries]
	case hasSucceeded, facts.Rerun == jobledger.RerunRunsOwnSQL:
		return rerunSentences[facts.Rerun]
	case !isNamed && hasBegunNothing(r):
		return "A rerun is safe: this run has written no rows."
	case r.Guarantee == string(plugins.AtLeastOnce) && (isNamed || facts.MayLeaveRows):
		return "A rerun may not be safe: this target can get a row twice after a failure."
	case isNamed:
		return "A rerun is safe with the same --run-id: it adds no row twice."
	case facts.Rerun == jobledger.RerunIsRefused, facts.Rerun == jobledger.RerunTakesNewFiles,
		facts.Rerun < jobledger.RerunIsRefused && !facts.MayLeaveRows:
		return rerunSentences[facts.Rerun]
	}
	return "A rerun may not be safe: this run may have added some rows, so resume it instead."
}

// hasBegunNothing reports whether a run has ended in its first try, before any of its splits began.
func hasBegunNothing(r *job.Result) bool {
	return hasOnlyCause(r) && r.MasterAttempts <= 1 && r.Rounds == nil
}
