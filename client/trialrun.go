package client

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// trialJob needs no server.
const trialJob = `{"weft": 1, "name": "weft doctor", "job": {"content": [{
	"reader": {"name": "stream", "parameter": {"rows": 10, "column": [{"name": "id", "type": "id"}]}},
	"writer": {"name": "null"}}]}}`

// try is backend.DoctorOptions.Try. The run has no events, metrics, lineage or notices.
func (c Client) try(ctx context.Context, staging string, wait time.Duration) (*job.Result, error) {
	site := *c.config.Site
	site.Metrics, site.Lineage, site.Notices = job.Metrics{}, job.Lineage{}, nil
	site.Kubernetes.Staging, site.Kubernetes.StartTimeout = staging, jsonconfig.Duration(max(wait, time.Second))
	c.config.Site, c.config.Notify = &site, nil
	j, err := c.Load("doctor.json", LoadOptions{Text: []byte(trialJob)})
	if err != nil {
		return nil, err
	}
	setting := &j.spec.Setting
	setting.Channel, setting.Dirty, setting.YARN.Staging, setting.YARN.MaxMasterAttempts = 1, job.Dirty{}, staging, 1
	setting.Timeout.Cluster = min(setting.Timeout.Cluster, jsonconfig.Duration(30*time.Second))
	run, err := c.Start(ctx, j, StartOptions{Backend: c.Cluster(), RunID: backend.TrialRun})
	if err != nil {
		return nil, err
	}
	return run.Wait(ctx, WaitOptions{KillOnCancel: true})
}
