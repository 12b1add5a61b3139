package client

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/backend/monitor"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// NoticeReceiver describes a receiver of notices. It has no secret.
type NoticeReceiver struct {
	Name string `json:"name"`
	// Format is webhook, slack, dingtalk, feishu, wecom or mail.
	Format string `json:"format"`
	// To has the addresses of mail, the host of a webhook, or the reference to a secret URL.
	To string `json:"to"`
	// Events are some of failure, recovery, dirty and schema.
	Events []string `json:"events"`
	// InJob is false for a receiver of a site file.
	InJob bool `json:"in_job"`
	// Error says why TestNotices has not reached the receiver.
	Error string `json:"error,omitempty"`
}

// NoticeReceivers lists who gets the notices of a job. With nil it lists the receivers of the site.
func (c *Client) NoticeReceivers(j *Job) []NoticeReceiver {
	list, own := []NoticeReceiver{}, specOrEmpty(j).Notices
	for _, r := range job.ReceiversOf(c.config.Site.Notices, own) {
		to := r.URL
		if r.Format == job.NoticeMail {
			to = strings.Join(r.To, ", ")
		} else if _, rest, isURL := strings.Cut(to, "://"); isURL {
			to, _, _ = strings.Cut(rest, "/")
		}
		_, inJob := own[r.Name]
		list = append(list, NoticeReceiver{Name: r.Name, Format: r.Format, To: to, Events: r.Events(), InJob: inJob})
	}
	return list
}

func specOrEmpty(j *Job) *job.Spec {
	if j == nil {
		return new(job.Spec)
	}
	return j.spec
}

// TestNotices sends a test notice to all NoticeReceivers, and returns them with their errors.
func (c *Client) TestNotices(ctx context.Context, j *Job) []NoticeReceiver {
	list, spec := c.NoticeReceivers(j), specOrEmpty(j)
	if len(list) == 0 {
		return list
	}
	op := c.begin("")
	defer op.end(new(error))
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
func (c *Client) NotifyFailure(ctx context.Context, file string, params map[string]string, on Backend, cause error) {
	var spec *job.Spec
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() { // a pipe cannot be read again
		spec, _ = jobfile.Load(file, jobfile.Options{Params: params, Registry: c.registry, Site: c.config.Site, Getenv: c.config.Getenv, KeepFaulty: true})
	}
	if spec == nil {
		spec = &job.Spec{Name: strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)), Setting: c.config.Site.Setting()}
	}
	spec.Route, spec.TeamFile = routeOf(spec), teamFileOf(file)
	op := c.begin("")
	defer op.end(new(error))
	op.notifyNotStarted(ctx, spec, c.placeOf(cmp.Or(on, Local), spec.Setting), cause)
}

// teamFileOf returns job.Spec.TeamFile.
func teamFileOf(file string) string {
	path, err := filepath.Abs(file)
	if err != nil || file == monitor.ServerName || !frontEndOfFile(file).HasFile() {
		return ""
	}
	_, name, _ := team.FolderOf(path) // the name is empty without a team
	return name
}

// takeOverNotices moves what the receivers know of a renamed job of a team to its present file. So they learn of its recovery.
func (c *Client) takeOverNotices(ctx context.Context, j *Job, at place) {
	spec := j.spec
	if j.file == "" || spec.TeamFile == "" || spec.Route != "" || len(c.config.Site.Notices)+len(spec.Notices) == 0 {
		return
	}
	path, _ := filepath.Abs(j.file) // that has worked for TeamFile
	folder, file, _ := team.FolderOf(path)
	stored, err := folder.StoredJob(file)
	if err != nil || len(stored.EarlierFiles) == 0 { // the server reports a damaged state
		return
	}
	op := c.begin("")
	defer op.end(new(error))
	ctx, cancel := context.WithTimeout(ctx, noticeRootWait)
	defer cancel()
	err = op.withRoot(ctx, at, func(root checkpoint.Root) error { return moveNotices(ctx, root, spec, stored.EarlierFiles) })
	if err != nil {
		op.Log.Debug("the earlier notices cannot be read", "err", err)
	}
}

// moveNotices gives a job the notices of the latest of its earlier files that has some, unless it has its own.
func moveNotices(ctx context.Context, root checkpoint.Root, spec *job.Spec, earlierFiles []string) error {
	own, ownName, err := root.Notices(ctx, spec.Name, spec.TeamFile)
	if err != nil || len(own.Receivers) > 0 {
		return err
	}
	for _, file := range slices.Backward(earlierFiles) {
		told, name, err := root.Notices(ctx, spec.Name, file)
		if err != nil {
			return err
		}
		if len(told.Receivers) == 0 {
			continue
		}
		emptied := checkpoint.Notices{Route: told.Route}
		told.Route = own.Route
		if err := root.PutNotices(ctx, ownName, told); err != nil {
			return err
		}
		return root.PutNotices(ctx, name, emptied)
	}
	return nil
}

// noticeRootWait limits the wait for the folder that remembers the notices of a job.
const noticeRootWait = 5 * time.Second

// notifyNotStarted sends the notices of a start that has failed. It does nothing if cause is nil.
func (op *operation) notifyNotStarted(ctx context.Context, spec *job.Spec, at place, cause error) {
	failure, hasFailed := errors.AsType[*Error](publicError(cause, nil))
	if !hasFailed || ctx.Err() != nil || len(op.Site.Notices)+len(spec.Notices) == 0 {
		return
	}
	o := monitor.Options{Settings: op.NewMonitoring(ctx, spec), Job: spec.Name, Log: op.Log}
	for _, at := range []place{at, {backend: Local}} { // the cluster may be what has failed
		limited, cancel := context.WithTimeout(ctx, noticeRootWait)
		err := op.withRoot(limited, at, func(root checkpoint.Root) error {
			if _, _, err := root.Notices(limited, spec.Name, ""); err != nil && at.backend != Local {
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
