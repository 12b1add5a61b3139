package cli

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// addCopyFlagsTo lets a command take the job of a weft copy as its locations and its flags. The help names these flags only as
// a whole. The command keeps its own --table.
func (f *copyFlags) addCopyFlagsTo(cmd *cobra.Command) {
	f.addJobFlags(new(cobra.Command))
	f.addCopyFlags()
	f.ofJob.VisitAll(func(flag *pflag.Flag) {
		if cmd.Flags().Lookup(flag.Name) == nil {
			flag.Hidden = true
			cmd.Flags().AddFlag(flag)
		}
	})
}

// loadJobFile refuses the flags of a copy, because the file has those settings. --table only selects among its tables.
func (e *env) loadJobFile(cmd *cobra.Command, f *copyFlags, file string) (_ *jobload.Job, err error) {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if flag.Name != "table" && f.ofJob.Lookup(flag.Name) == flag {
			err = fmt.Errorf("--%s needs SOURCE and TARGET, because a job file says that itself", flag.Name)
		}
	})
	if err != nil {
		return nil, usage(cmd, err)
	}
	return e.loadJob(cmd, file, &f.job)
}

// loadJobOrCopy returns the job of a file, or that of weft copy for its locations. table may be empty.
func (e *env) loadJobOrCopy(cmd *cobra.Command, f *copyFlags, list []string, table string) (j *jobload.Job, err error) {
	if len(list) == 1 {
		if j, err = e.loadJobFile(cmd, f, list[0]); err != nil {
			return nil, err
		}
		return j.WithTable(table), nil
	}
	f.Mode = ""
	if err := f.parse(cmd, e.output); err != nil {
		return nil, usage(cmd, err)
	}
	f.setLocations(list)
	if table != "" {
		f.Tables = []string{table}
	}
	if j, err = e.buildJobOfTarget(cmd, f); err != nil || table == "" || !j.Spec.HasTables() {
		return j, err
	}
	return j.WithTable(job.MatchAll), nil
}
