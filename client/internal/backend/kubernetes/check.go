package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// subjectCluster is the subject of the checks of Kubernetes.
const subjectCluster = "kubernetes"

// Check implements backend.Backend.
func (b *Backend) Check(ctx context.Context, l *backend.Launch, c *backend.Checks) error {
	plan, err := b.blueprint(ctx, l.Run, l.Spec, l.Seen+1)
	if err != nil {
		return err
	}
	if err := b.tryJobs(ctx, plan); err != nil {
		return err
	}
	spec, unread := WithReadableSecrets(l.Spec)
	c.CheckLocalFiles(spec, plugins.Fail)
	if l.NoCheck {
		return nil
	}
	limit := l.Spec.Setting.Timeout.Call
	c.WithDeadline(ctx, subjectCluster, limit, func(ctx context.Context) error { return b.tryPods(ctx, c, plan) })
	c.WithDeadline(ctx, "staging", limit, func(ctx context.Context) error { return b.checkStaging(ctx, c) })
	if unread != nil {
		b.session.Step("source and target are checked by the master, because this client may not read %v", unread)
		return nil
	}
	b.isChecked = true
	return c.CheckPlugins(ctx, l.Spec)
}

// WithReadableSecrets returns a job whose plugins can be created. If this client lacks the privilege to read one of its Secrets,
// they must not connect, and unread names it.
func WithReadableSecrets(spec *job.Spec) (_ *job.Spec, unread *job.MountedSecret) {
	for _, m := range spec.MountedSecrets() {
		if _, err := spec.ReadMounted(m); lacksPrivilege(err) {
			blind := *spec
			blind.ReadMounted = func(job.MountedSecret) (string, error) { return "unread", nil }
			return &blind, &m
		}
	}
	return spec, nil
}

// Check implements backend.Cluster.
func (k Cluster) Check(ctx context.Context, c *backend.Checks, open *job.Spec) {
	b, err := openBackend(c.Session, k.Staging(c.Site, open.Setting.YARN), hadoop.RetryTimeout)
	if err != nil {
		c.AddFailure("cluster", err)
		return
	}
	defer b.Close() // it never fails
	spec, _ := WithReadableSecrets(open)
	c.CheckLocalFiles(spec, plugins.Note)
	limit := open.Setting.Timeout.Call
	c.WithDeadline(ctx, subjectCluster, limit, func(ctx context.Context) error { return b.checkAdmission(ctx, c, open) })
	c.WithDeadline(ctx, "staging", limit, func(ctx context.Context) error { return b.checkStaging(ctx, c) })
}

// checkAdmission asks whether the namespace takes the objects of a job.
func (b *Backend) checkAdmission(ctx context.Context, c *backend.Checks, spec *job.Spec) error {
	plan, err := b.blueprint(ctx, "check", spec, 1)
	if err != nil {
		return err
	}
	before := len(c.Results)
	if err := b.tryJobs(ctx, plan); err != nil {
		return err
	}
	if err := b.tryPods(ctx, c, plan); err != nil {
		return err
	}
	if len(c.Results) == before {
		c.Add(plugins.OK, "", subjectCluster, fmt.Sprintf("%s: namespace %s accepts the Job, with image %s", b.api.Server, b.api.Namespace, b.session.Site.Kubernetes.Image), "")
	}
	return nil
}

// tryJobs lets the API server check the Job, and the fields of a worker. That creates nothing, and needs no privilege to create pods.
func (b *Backend) tryJobs(ctx context.Context, plan *blueprint) error {
	k := b.session.Site.Kubernetes
	if err := b.api.TryCreate(ctx, api.Jobs, plan.job, nil); errors.Is(err, api.ErrInvalid) && k.MasterTemplate != "" {
		return templateError("kubernetes.masterTemplate", k.MasterTemplate, err)
	} else if err != nil && !errors.Is(err, api.ErrExists) {
		return explained(err)
	}
	if k.WorkerTemplate == "" {
		return nil
	}
	asJob := maps.Clone(plan.job)
	asJob["spec"] = fields{"suspend": true, "template": templateOf(plan.worker)}
	err := b.api.TryCreate(ctx, api.Jobs, asJob, nil)
	switch {
	case errors.Is(err, api.ErrInvalid):
		return templateError("kubernetes.workerTemplate", k.WorkerTemplate, err)
	case errors.Is(err, api.ErrExists):
		return nil
	}
	return explained(err)
}

// tryPods lets the admission controllers check both pods, if this client may create pods. Otherwise the run reports their answer.
func (b *Backend) tryPods(ctx context.Context, c *backend.Checks, plan *blueprint) error {
	for i, pod := range []fields{plan.master, plan.worker} {
		role := [...]string{roleMaster, roleWorker}[i]
		var admitted api.Pod
		switch err := b.api.TryCreate(ctx, api.Pods, named(pod, plan.launch.Job+"-"+role), &admitted); {
		case err == nil && role == roleMaster && injectedInto(&admitted) != "":
			c.Add(plugins.Warn, "", subjectCluster, fmt.Sprintf("the cluster adds the container %s to the master's pod, which keeps that pod from ending: "+
				"a dead master is only replaced while a client waits for the run", injectedInto(&admitted)), hintInjected)
		case lacksPrivilege(err):
			return nil
		case errors.Is(err, api.ErrQuota):
			c.Add(plugins.Warn, "", subjectCluster, fmt.Sprintf("the quota has no room for a %s now: %v", role, err), "the run waits for kubernetes.startTimeout")
		case err != nil:
			report := errcode.ReportOf(explained(err))
			c.Add(plugins.Fail, report.Code, subjectCluster, fmt.Sprintf("the namespace refuses the pod of a %s: %v", role, err), hintOfRefusal(err.Error()))
			return nil
		}
	}
	return nil
}

func (b *Backend) checkStaging(ctx context.Context, c *backend.Checks) error {
	root, err := b.Root(ctx)
	if err != nil {
		return err
	}
	return c.CheckStaging(ctx, b.staging, root, "USER", "kubernetes.staging")
}
