package client

import (
	"context"
	"io"

	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/plugins"
)

// StartOptions say where a job runs (Backend), and name its run (RunID). Detach leaves the start, and all of a local run, to a
// new process of Options.Program. The other fields stand for flags of weft run.
type StartOptions = start.Options

// Start starts a run and returns when its back end has accepted it. ctx only limits that: use [Run.Kill] or
// WaitOptions.KillOnCancel to end the run. A local run needs this process until it has ended, unless
// it is detached.
//
// If the RunID exists, Start attaches to an active run on a cluster, continues a run that has failed or was
// killed, and returns a run that has succeeded without moving anything. It refuses another job, unless the run was only
// refused. It refuses an active local run, but with Detach it attaches to that, too.
func (c *Client) Start(ctx context.Context, j *Job, o StartOptions) (*Run, error) {
	return runOf(start.Job(ctx, c.env, j.loaded, o))
}

// ResumeOptions change a run for its rest, as the flags of weft resume do. Zero fields change nothing.
type ResumeOptions = start.ResumeOptions

// Resume continues a run where it stopped, with the job that its folder holds and the present passwords of its named
// connections. An active run with the setting every on a cluster gets new passwords for its next round. Otherwise it treats
// an active run, and one that has succeeded, as [Client.Start] does. Wait for the Run that it returns.
func (r *Run) Resume(ctx context.Context, o ResumeOptions) (*Run, error) {
	return runOf(start.Resume(ctx, r.handle, o))
}

// DetachedCommand is the only argument of the process that the option Detach starts; see [RunDetached].
const DetachedCommand = start.DetachedCommand

// RunDetached is the whole work of a process that the option Detach has started. cli.Main does this work too. A program
// without cli.Main can be its own Options.Program for local runs: it calls RunDetached first, if its only argument
// is [DetachedCommand], and then exits. input is its standard input, and more are the plugins of its Options.
// RunDetached sets the environment of the process to that of the client. The end of ctx kills a local run.
func RunDetached(ctx context.Context, input io.Reader, more []plugins.Plugin) error {
	return asError(start.RunDetached(ctx, input, more))
}
