package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/engine/errcode"
)

// followFlags are the flags of every command that follows a run to its end.
type followFlags struct {
	progress    string
	failOnEmpty bool
}

func (f *followFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.progress, "progress", "auto", "how to show progress on standard error: auto, json or none")
	flags.BoolVar(&f.failOnEmpty, "fail-on-empty", false, "exit with code 9 if no row was written")
}

func (f *followFlags) check() error { return checkProgressMode(f.progress) }

func checkProgressMode(how string) error {
	switch how {
	case "auto", "json", "none":
		return nil
	}
	return errcode.New(errcode.Usage, "--progress "+how, errors.New("want auto, json or none"))
}

// runIDFlags are the flags of run and submit that select a new or existing run.
type runIDFlags struct {
	runID         string
	noAttach      bool
	again         string
	acceptChanged bool
}

func (f *runIDFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.runID, "run-id", "", "name the run, so that the same command continues it (default: a new id)")
	flags.BoolVar(&f.noAttach, "no-attach", false, "fail if a run with this --run-id exists")
	flags.StringVar(&f.again, "again", "", "run a --run-id that has succeeded once more for each `KEY`: any text, such as a number that your scheduler counts")
	flags.BoolVar(&f.acceptChanged, "accept-changed", false, "take a changed job under an old --run-id: what the run has written is removed, and it starts again")
}

// check refuses wrong combinations, and an empty --run-id from an unset variable: each call would
// start a new run.
func (f *runIDFlags) check(cmd *cobra.Command) error {
	if f.runID == "" && cmd.Flags().Changed("run-id") {
		return usage(cmd, errors.New("--run-id is empty"))
	}
	for _, name := range []string{"again", "accept-changed"} {
		if !cmd.Flags().Changed(name) {
			continue
		}
		if f.runID == "" {
			return usage(cmd, fmt.Errorf("--%s is about an earlier run: name it with --run-id", name))
		}
		if f.noAttach {
			return usage(cmd, fmt.Errorf("--%s and --no-attach exclude each other", name))
		}
	}
	if f.again == "" && cmd.Flags().Changed("again") {
		return usage(cmd, errors.New("--again is empty"))
	}
	return nil
}

// submittingFlags are the flags of the commands that give an application to YARN.
type submittingFlags struct {
	followFlags
	detach  bool
	noCheck bool
}

func (f *submittingFlags) add(cmd *cobra.Command) {
	f.followFlags.add(cmd)
	flags := cmd.Flags()
	flags.BoolVar(&f.detach, "detach", false, "return as soon as YARN has accepted the application")
	flags.BoolVar(&f.noCheck, "no-check", false, "skip the check of source, target and cluster")
}

// addGiveUp adds the flag of the commands that begin a run beside one that has not ended.
func addGiveUp(cmd *cobra.Command, run *string) {
	cmd.Flags().StringVar(run, "give-up", "", "begin although the run of this id has not ended: its rows stay in the target, and it cannot be resumed")
}
