package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// followFlags are the flags of every command that follows a run to its end.
type followFlags struct {
	progress    string
	failOnEmpty bool
	detach      bool // only for a cluster
}

func (f *followFlags) add(cmd *cobra.Command) {
	f.addProgress(cmd)
	cmd.Flags().BoolVar(&f.failOnEmpty, "fail-on-empty", false, "exit with code 9 if there is no row to write, and leave the target as it is")
}

func (f *followFlags) addProgress(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.progress, "progress", "auto", "how to show progress on standard error: auto, json or none")
}

func (f *followFlags) check() error { return checkProgressMode(f.progress) }

func checkProgressMode(how string) error {
	switch how {
	case "auto", "json", "none":
		return nil
	}
	return errcode.New(errcode.Usage, "--progress "+how, errors.New("want auto, json or none"))
}

// startFlags are the flags of run and submit that select a new or existing run.
type startFlags start.Options

func (f *startFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.RunID, "run-id", "", "name the run, so that the same command continues it (default: a new id)")
	flags.BoolVar(&f.NoAttach, "no-attach", false, "fail if a run with this --run-id exists")
	flags.StringVar(&f.Again, "again", "", "run a --run-id that has succeeded once more for each `KEY`: any text, such as a number that your scheduler counts")
	flags.BoolVar(&f.AcceptChanged, "accept-changed", false, "take a changed job under an old --run-id: what the run has written is removed, and it starts again")
	flags.StringVar(&f.GiveUp, "give-up", "", "begin although the run of this id has not ended: its rows stay in the target, and it cannot be resumed")
	flags.StringVar(&f.LogicalDate, "logical-date", "", "the `DATE` or time for which a scheduler runs the job; the run overwrites no rows of a later one")
	addAllowOlder(cmd, &f.AllowOlder)
}

func addAllowOlder(cmd *cobra.Command, allowOlder *bool) {
	cmd.Flags().BoolVar(allowOlder, "allow-older", false, "let the run overwrite the rows of a newer load, or append its date again")
}

// check refuses wrong combinations, and an empty --run-id from an unset variable: each call would
// start a new run.
func (f *startFlags) check(cmd *cobra.Command) error {
	if f.RunID == "" && cmd.Flags().Changed("run-id") {
		return usage(cmd, errors.New("--run-id is empty"))
	}
	for _, name := range []string{"again", "accept-changed"} {
		if !cmd.Flags().Changed(name) {
			continue
		}
		if f.RunID == "" {
			return usage(cmd, fmt.Errorf("--%s is about an earlier run: name it with --run-id", name))
		}
		if f.NoAttach {
			return usage(cmd, fmt.Errorf("--%s and --no-attach exclude each other", name))
		}
	}
	if f.LogicalDate == "" && cmd.Flags().Changed("logical-date") {
		return usage(cmd, errors.New("--logical-date is empty"))
	}
	if f.Again == "" && cmd.Flags().Changed("again") {
		return usage(cmd, errors.New("--again is empty"))
	}
	return nil
}

// addSubmitting adds the flags of the commands that give an application to a cluster.
func (f *followFlags) addSubmitting(cmd *cobra.Command, noCheck *bool) {
	f.add(cmd)
	cmd.Flags().BoolVar(&f.detach, "detach", false, "return as soon as the cluster has accepted the application")
	cmd.Flags().BoolVar(noCheck, "no-check", false, "skip the check of source, target and cluster")
}

// findFlags are the flags that say where the folder of a run is.
type findFlags struct {
	runhandle.FindOptions
	stateDir string
	table    string // only if the command has --table
}

func (f *findFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.Staging, "staging", "", "staging folder of the run (default: the site's yarn.staging or kubernetes.staging)")
	addClusterFlag(cmd)
	cmd.Flags().StringVar(&f.stateDir, "state-dir", "", "state folder of weft run (default ~/.weft)")
}

// resolve sets the back end that the flags select.
func (f *findFlags) resolve(e *env, cmd *cobra.Command) error {
	switch onCluster := cmd.Flags().Changed(clusterFlag); {
	case f.stateDir != "" && onCluster:
		return usage(cmd, errors.New("--cluster and --state-dir exclude each other"))
	case f.stateDir != "":
		f.Backend = operation.Local
	case onCluster:
		f.Backend = e.client.Cluster()
	}
	return nil
}

// find finds the run that an argument names.
func (e *env) find(cmd *cobra.Command, id string, f *findFlags) (*runhandle.Run, error) {
	if err := f.resolve(e, cmd); err != nil {
		return nil, err
	}
	run, err := runhandle.Find(cmd.Context(), e.client, id, f.FindOptions)
	if err == nil && f.table != "" {
		run = run.WithTable(f.table)
	}
	return run, err
}
