package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
)

// resumeFlags are the flags of `weft resume`.
type resumeFlags struct {
	start.ResumeOptions
	find                    findFlags
	follow                  followFlags
	errorLimit, consistency string
}

func newResumeCommand(e *env) *cobra.Command {
	var f resumeFlags
	f.find.OrJob = true
	cmd := &cobra.Command{
		Use:   "resume RUN|JOB",
		Short: "Continue a run that failed or was killed",
		Long: `Continues a run where it stopped. Rows that were accepted are not moved again. No job
file is needed: the run folder holds the job. A run of weft run continues in this
process, a run of weft submit in a new application. If the run is active, weft waits
for it; if it has succeeded, its result is printed. The name of a job stands for its
newest run.

A run keeps its passwords. --new-password reads their files and variables again, and takes
WEFT_SOURCE_PASSWORD and WEFT_TARGET_PASSWORD. If none is new, weft asks on the terminal.

With --from-scratch the run starts again from the beginning, under the same id. weft
removes what this run has written to its target, and nothing else.

A run with many tables continues with those that have not succeeded, also with
--from-scratch. --table limits --from-scratch and --accept-deleted to some of them.`,
		Example: `  weft resume orders-2026-03-01
  weft resume orders-2026-03-01 --error-limit 500
  weft resume shop-2026-03-01 --table orders`,
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := f.follow.check(); err != nil {
				return err
			}
			if err := f.parse(cmd); err != nil {
				return err
			}
			run, err := e.find(cmd, list[0], &f.find)
			if err != nil {
				return err
			}
			if run.Backend == operation.Local && (f.MemoryMiB > 0 || f.follow.detach) {
				return errcode.New(errcode.Usage, "resume "+list[0], errors.New("it is a local run, of weft run: --memory and --detach have no effect"))
			}
			f.FailOnEmpty = f.follow.failOnEmpty
			if f.RereadSecrets {
				run, err = e.resumeWithNewPasswords(cmd.Context(), run, f.ResumeOptions)
			} else {
				run, err = start.Resume(cmd.Context(), run, f.ResumeOptions)
			}
			if err != nil {
				return err
			}
			return e.follow(cmd.Context(), run, &f.follow)
		},
	}
	flags := cmd.Flags()
	f.find.add(cmd)
	addTableFlag(cmd, &f.find.table)
	f.follow.addSubmitting(cmd, &f.NoCheck)
	flags.StringVar(&f.errorLimit, "error-limit", "", "new error limit for the whole run: N rows, or N% of the rows read")
	flags.IntVar(&f.MemoryMiB, "memory", 0, "new size of each container in MiB")
	flags.StringVar(&f.consistency, "consistency", "", "consistency for the rest of the source: auto, snapshot, split or none")
	flags.BoolVar(&f.FromScratch, "from-scratch", false, "remove what the run has written and start again from the beginning")
	flags.BoolVar(&f.AcceptDeleted, "accept-deleted", false, "continue although rows of the run were deleted from its target")
	flags.BoolVar(&f.RereadSecrets, "new-password", false, "replace the stored password of the source or the target")
	addSyncGuardFlags(flags, &f.AllowMassDelete, &f.TakeOver, &f.ReplaceOldDay)
	addAllowOlder(cmd, &f.AllowOlder)
	return cmd
}

// parse reads the flags that change settings of the run.
func (f *resumeFlags) parse(cmd *cobra.Command) error {
	if f.find.table != "" && !f.FromScratch && !f.AcceptDeleted {
		return usage(cmd, errors.New("--table needs --from-scratch or --accept-deleted: a run always continues with all its unfinished tables"))
	}
	if f.MemoryMiB < 0 || f.MemoryMiB == 0 && cmd.Flags().Changed("memory") {
		return usage(cmd, fmt.Errorf("--memory %d: want MiB", f.MemoryMiB))
	}
	switch f.Consistency = plugins.Consistency(f.consistency); f.Consistency {
	case "", plugins.ConsistencyAuto, plugins.ConsistencySnapshot, plugins.ConsistencySplit, plugins.ConsistencyNone:
	default:
		return usage(cmd, fmt.Errorf("--consistency %s: want auto, snapshot, split or none", f.consistency))
	}
	if !cmd.Flags().Changed("error-limit") {
		return nil
	}
	var err error
	if f.ErrorLimit, f.ErrorPercentage, err = parseErrorLimit(f.errorLimit); err != nil {
		return usage(cmd, err)
	}
	return nil
}
