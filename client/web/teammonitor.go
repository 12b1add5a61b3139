package web

import (
	"net/http"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend/monitor"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// Monitors often ask by address, so these paths work under each host name.
const (
	healthPath  = "/health"
	metricsPath = "/metrics"
)

func monitorRoutes() []urlRoute {
	return []urlRoute{{"GET " + metricsPath, viewers, shows, (*call).metrics}}
}

// health says whether the scheduler works. It needs no login, so it gives no cause.
func (c *call) health() error {
	status, text := http.StatusOK, "ok\n"
	if !c.team.dispatcher.IsHealthy() {
		status, text = http.StatusServiceUnavailable, "failing\n"
	}
	c.send(status, "text/plain; charset=utf-8", text)
	return nil
}

// metrics answers with the states that the first page shows.
func (c *call) metrics() error {
	server := monitor.Server{IsHealthy: c.team.dispatcher.IsHealthy()}
	jobs, _, _ := c.homeJobs(time.Now())
	for _, j := range jobs {
		server.Jobs = append(server.Jobs, monitor.ServerJob{Name: j.Name, File: j.File,
			IsFailed: lookGroups[j.Look] == "failed", IsLate: lookGroups[j.Look] == "late" || hasLateRun(j.Job), IsPaused: j.PausedBy != ""})
	}
	c.send(http.StatusOK, monitor.MetricsType, string(server.Metrics()))
	return nil
}

// hasLateRun also finds the late run of a job that the first page shows as failed.
func hasLateRun(j *scheduler.Job) bool {
	return j.PausedBy == "" && slices.ContainsFunc(j.Runs, func(r *scheduler.Run) bool { return r.State == scheduler.Waiting && r.IsLate })
}
