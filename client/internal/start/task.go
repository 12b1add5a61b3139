package start

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/notices"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// A scheduler calls the launcher of an old tool in the same way for a retry and for a rerun. The runs of such a task are
// TASK, TASK-rerun-1 and so on. A call takes the first that it can start or continue.

func runOfTask(ctx context.Context, env *operation.Env, j *jobload.Job, at operation.Place, task string) (id string, err error) {
	op := env.Begin(job.ID(task))
	defer op.End(&err)
	defer func() { notices.NotStarted(ctx, op, j.Spec, at, err) }()
	spec, err := jobload.Use(op, j)
	if err != nil {
		return "", err
	}
	err = op.WithRoot(ctx, at, func(root checkpoint.Root) error {
		open, err := op.ResolveSecrets(ctx, spec)
		if err != nil {
			return err
		}
		id = job.ID(task)
		for rerun := 1; ; rerun++ {
			run := &openrun.Run{Op: op, ID: id, Folder: root.Run(id), Spec: open}
			if isDone, err := isOver(ctx, run, root); !isDone || err != nil {
				return err
			}
			id = job.ID(fmt.Sprintf("%s-rerun-%d", task, rerun))
		}
	})
	return id, err
}

// isOver reports whether a run of a task has succeeded. It also asks the ledger, because another worker of the scheduler
// may have finished the run.
func isOver(ctx context.Context, r *openrun.Run, root checkpoint.Root) (isDone bool, _ error) {
	if _, err := r.Folder.Spec(ctx); errors.Is(err, fs.ErrNotExist) {
		if err := backend.IgnoreMissing(root.UnpackRun(ctx, r.ID)); err != nil {
			return false, err
		}
	}
	result, err := r.Folder.Result(ctx)
	if checkpoint.IgnoreDamage(backend.IgnoreMissing(err)) != nil {
		return false, err
	}
	if isDone = result != nil && result.State == job.StateSucceeded; isDone || r.Spec.HasTables() {
		return isDone, nil
	}
	err = r.WithLedger(ctx, nil, func(ctx context.Context, target *jobledger.Target) error {
		request, err := target.RequestForTask(ctx)
		if err != nil {
			return err
		}
		v, err := target.DecideNow(ctx, request)
		isDone = v.Action == ledger.NewRun
		return err
	})
	return isDone, err
}

// giveOwnPosition lets an incremental job begin at its startLocation. FlinkX keeps no position, so its callers pass one.
func giveOwnPosition(op *operation.Op, spec *job.Spec, run string) error {
	var reader map[string]json.RawMessage
	if err := json.Unmarshal(spec.Reader.Config, &reader); err != nil {
		return err
	}
	isSet := func(key string) bool { return !slices.Contains([]string{"", `""`, "null"}, string(reader[key])) }
	isDatabase := isSet("connection") || isSet("jdbcUrl")
	if !isDatabase || !isSet(jobtext.GrowthKey) || isSet("positionName") {
		return nil
	}
	if !spec.Repeats() {
		reader["positionName"], _ = json.Marshal(jobsetting.CallPosition(run)) // a text cannot fail
		spec.Reader.Config, _ = json.Marshal(reader)                           // it was read as JSON
	}
	return refuseEpochWithoutZone(op, spec, reader["startLocation"])
}

var epochTime = lazyregexp.New(`^"?1\d{9}(\d{3}){0,3}"?$`)

// refuseEpochWithoutZone refuses a startLocation that may be a time in an unknown zone. FlinkX reads such a number in the
// zone of its JVM, so the run could skip some hours.
func refuseEpochWithoutZone(op *operation.Op, spec *job.Spec, start []byte) error {
	const defaultOffset = 8 * 60 * 60
	_, offset := time.Now().Zone()
	isDefault := op.Site.Job.Timezone == "" && spec.Setting.Zone == siteconf.DefaultZone(plugins.DialectFlinkX)
	if !isDefault || offset == defaultOffset || !epochTime().Match(start) {
		return nil
	}
	return apierror.Usage("startLocation", "name the time zone in which FlinkX ran, as in WEFT_JOB_TIMEZONE=UTC, or with the site setting job.timezone",
		"the number may be a time, and this machine is not in GMT+8, which is the default zone of the job")
}
