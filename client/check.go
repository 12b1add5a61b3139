package client

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/checks"
)

// CheckResult is one line of a check: Severity, Grade (the severity as a word), Code, Subject, Message and Hint.
// Table is set if it is about one table of many.
type CheckResult = backend.CheckResult

// CheckOptions say how much is checked.
type CheckOptions struct {
	// Connect also asks the source, the target and the cluster.
	Connect bool
}

// CheckReport has all that a check has found.
type CheckReport struct {
	// Checks has the outcome of each check.
	Checks []CheckResult `json:"checks"`
	// Diagnostics are those of the job file.
	Diagnostics []Diagnostic `json:"diagnostics"`
	// ExitCode is that of the first failure. OK says that there is none.
	ExitCode int  `json:"exit_code"`
	OK       bool `json:"ok"`
}

// Check finds the problems of a job before it runs. It changes nothing. A problem is no error, but a result.
func (c *Client) Check(ctx context.Context, j *Job, o CheckOptions) (*CheckReport, error) {
	result, err := checks.Job(ctx, c.env, j.internal(), checks.Options(o))
	return (*CheckReport)(result), exported(err)
}

// DoctorOptions say how a site is checked.
type DoctorOptions struct {
	// Container also starts one container, and checks from its node; on Kubernetes it executes a small run. Wait limits the wait for it, and has
	// no default: weft doctor allows 5 minutes.
	Container bool
	Wait      time.Duration
	// Version is the version of the program, for the first line of the report.
	Version string
}

// Doctor checks that this machine and its cluster are ready for weft. It creates the staging folder if that is missing.
func (c *Client) Doctor(ctx context.Context, o DoctorOptions) (*CheckReport, error) {
	result, err := checks.Doctor(ctx, c.env, checks.DoctorOptions(o))
	return (*CheckReport)(result), exported(err)
}
