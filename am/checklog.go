package am

import (
	"context"
	"log/slog"

	"github.com/weft-hadoop/weft/internal/logsync"
	"github.com/weft-hadoop/weft/internal/plan/loghistory"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// LogCheck asks a source for the settings and privileges that are missing, and for the tables that its log does not have.
type LogCheck func(context.Context) ([]plugins.Finding, error)

// NewLogCheck returns nil for a job that reads no log. tables is nil for a job with one table. It does no I/O.
func NewLogCheck(spec *job.Spec, tables []job.Table, registry *plugins.Registry, log *slog.Logger) (LogCheck, error) {
	const run = "check"
	history, err := loghistory.New(loghistory.Options{Spec: spec, Tables: tables, Run: run, Registry: registry, Log: log})
	if err != nil {
		return nil, err
	}
	if history != nil {
		return history.Check, nil
	}
	if sync := logsync.New(logsync.Options{Spec: spec, Tables: tables, Run: run, Registry: registry, Log: log}); sync != nil {
		return sync.Check, nil
	}
	return nil, nil
}
