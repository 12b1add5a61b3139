// Package notices lists and tests the receivers of notices, and tells them of a job that could not start. A run sends its
// own notices.
package notices

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend/monitor"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Receiver describes a receiver of notices. It has no secret.
type Receiver struct {
	// Name is the key of the receiver in the setting notices.
	Name string `json:"name"`
	// Format is webhook, slack, dingtalk, feishu, wecom or mail.
	Format string `json:"format"`
	// To has the addresses of mail, the host of a webhook, or the reference to a secret URL.
	To string `json:"to"`
	// Events are some of failure, recovery, dirty, drift and schema.
	Events []string `json:"events"`
	// InJob is false for a receiver of a site file.
	InJob bool `json:"in_job"`
	// Error says why a test has not reached the receiver.
	Error string `json:"error,omitempty"`
}

// Receivers lists who gets the notices of a job. With nil it lists the receivers of the site.
func Receivers(env *operation.Env, j *jobload.Job) []Receiver {
	list, own := []Receiver{}, specOrEmpty(j).Notices
	for _, r := range job.ReceiversOf(env.Config.Site.Notices, own) {
		to := r.URL
		if r.Format == job.NoticeMail {
			to = strings.Join(r.To, ", ")
		} else if _, rest, isURL := strings.Cut(to, "://"); isURL {
			to, _, _ = strings.Cut(rest, "/")
		}
		_, inJob := own[r.Name]
		list = append(list, Receiver{Name: r.Name, Format: r.Format, To: to, Events: r.Events(), InJob: inJob})
	}
	return list
}

func specOrEmpty(j *jobload.Job) *job.Spec {
	if j == nil {
		return new(job.Spec)
	}
	return j.Spec
}

// Test sends a test notice to all Receivers, and returns them with their errors.
func Test(ctx context.Context, env *operation.Env, j *jobload.Job) []Receiver {
	list, spec := Receivers(env, j), specOrEmpty(j)
	if len(list) == 0 {
		return list
	}
	op := env.Begin("")
	defer op.End(new(error))
	notice := monitor.Notice{Event: job.EventTest, Job: spec.Name, Time: time.Now()}
	for i, to := range op.NewMonitoring(ctx, spec).Notices {
		if to.URL == "" {
			list[i].Error = "its url or its secret cannot be read"
		} else if err := notice.Send(ctx, to.Receiver); err != nil {
			list[i].Error = op.Mask.Text(err.Error())
		}
	}
	return list
}

// NotifyFailure sends the notices of a job file that a program cannot start, for example because Load refuses it.
// Start sends its own. The job's receivers are used as far as they can be read.
func NotifyFailure(ctx context.Context, env *operation.Env, file string, params map[string]string, on operation.Backend, cause error) {
	var spec *job.Spec
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() { // a pipe cannot be read again
		spec, _ = jobfile.Load(file, jobfile.Options{Params: params, Registry: env.Registry, Site: env.Config.Site, Getenv: env.Config.Getenv, KeepFaulty: true})
	}
	if spec == nil {
		spec = &job.Spec{Name: strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)), Setting: env.Config.Site.Setting()}
	}
	spec.Route, spec.Origin = route.Of(spec), jobload.OriginOf(env, file, "")
	op := env.Begin("")
	defer op.End(new(error))
	NotStarted(ctx, op, spec, env.PlaceOf(cmp.Or(on, operation.Local), spec.Setting), cause)
}

// noticeRootWait limits the wait for the folder that remembers the notices of a job.
const noticeRootWait = 5 * time.Second

// NotStarted sends the notices of a start that has failed. It does nothing if cause is nil.
func NotStarted(ctx context.Context, op *operation.Op, spec *job.Spec, at operation.Place, cause error) {
	failure, hasFailed := errors.AsType[*apierror.Error](apierror.From(cause, nil))
	if !hasFailed || ctx.Err() != nil || len(op.Site.Notices)+len(spec.Notices) == 0 {
		return
	}
	o := monitor.Options{Settings: op.NewMonitoring(ctx, spec), Job: spec.Name, Log: op.Log}
	for _, at := range []operation.Place{at, {Backend: operation.Local}} { // the cluster may be what has failed
		limited, cancel := context.WithTimeout(ctx, noticeRootWait)
		err := op.WithRoot(limited, at, func(root checkpoint.Root) error {
			if _, _, err := root.Notices(limited, spec.Name, ""); err != nil && at.Backend != operation.Local {
				return err
			}
			o.Root = root
			monitor.NotStarted(o, failure.Code, failure.ExitCode)
			return nil
		})
		if cancel(); o.Root.FS != nil {
			return
		}
		op.Log.Debug("the earlier notices cannot be read", "err", err)
	}
	monitor.NotStarted(o, failure.Code, failure.ExitCode)
}
