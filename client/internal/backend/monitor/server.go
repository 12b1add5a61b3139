package monitor

import (
	"slices"
	"strings"
)

// ServerName stands for the server of a team in a notice, in place of a job.
const ServerName = "(server)"

// Server is the state of a team's server, from which its metrics are written.
type Server struct {
	IsHealthy bool
	Jobs      []ServerJob
}

// ServerJob is one job file of a Server.
type ServerJob struct {
	Name, File                 string
	IsFailed, IsLate, IsPaused bool
}

// Metrics returns the state in the text format of Prometheus.
func (s Server) Metrics() []byte {
	t := new(text)
	t.family("weft_server_healthy", "gauge", "1 if the scheduler of the server works, so that /health answers 200.").sample(oneIf(s.IsHealthy))
	jobs := slices.SortedFunc(slices.Values(s.Jobs), func(a, b ServerJob) int { return strings.Compare(a.File, b.File) })
	each := func(name, help string, is func(ServerJob) bool) {
		t.family(name, "gauge", help)
		for _, j := range jobs {
			t.job = j.Name
			t.sample(oneIf(is(j)), "file", j.File)
		}
	}
	each("weft_server_job_failed", "1 if the first page counts the job as failed.", func(j ServerJob) bool { return j.IsFailed })
	each("weft_server_job_late", "1 if a scheduled run of the job has waited longer than --late-after.", func(j ServerJob) bool { return j.IsLate })
	each("weft_server_job_paused", "1 if the schedule of the job is paused.", func(j ServerJob) bool { return j.IsPaused })
	return t.data
}
