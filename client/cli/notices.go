package cli

import (
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/notices"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

const noReceivers = `neither a site file nor a job has "notices"; see docs/guide/12-schedule-and-monitor.md`

func newNoticesCommand(e *env) *cobra.Command {
	var f jobFlags
	withJob := func(do func(*cobra.Command, *jobload.Job) error) func(*cobra.Command, []string) error {
		return func(cmd *cobra.Command, list []string) error {
			if len(list) == 0 {
				return do(cmd, nil)
			}
			j, err := e.loadJob(cmd, list[0], &f)
			if err != nil {
				return err
			}
			return do(cmd, j)
		}
	}
	cmd := &cobra.Command{
		Use:   "notices [JOB]",
		Short: "List and test the receivers of notices",
		Long: `weft sends notices when a job fails or recovers, leaves out dirty rows, or finds a changed
source. This command lists the receivers of the site files, and those of a job.`,
		Example: "  weft notices\n  weft notices test orders.json",
		GroupID: groupJob,
		Args:    args(cobra.MaximumNArgs(1)),
		RunE: withJob(func(_ *cobra.Command, j *jobload.Job) error {
			list := notices.Receivers(e.client, j)
			return e.print("receivers", map[string]any{"receivers": list}, func() string { return receiversText(list) })
		}),
	}
	test := &cobra.Command{Use: "test [JOB]", Short: "Send a test notice to each receiver", Example: "  weft notices test",
		Args: args(cobra.MaximumNArgs(1)), RunE: withJob(e.testNotices)}
	f.addFileFlags(cmd)
	f.addFileFlags(test)
	cmd.AddCommand(test)
	return cmd
}

func (e *env) testNotices(cmd *cobra.Command, j *jobload.Job) error {
	list, code := notices.Test(cmd.Context(), e.client, j), errcode.ExitOK
	if len(list) == 0 {
		return usage(cmd, errors.New(noReceivers))
	}
	var b strings.Builder
	for _, r := range list {
		if r.Error == "" {
			fmt.Fprintf(&b, "ok    %s\n", oneLine(r.Name))
		} else {
			code = errcode.ExitFailed
			fmt.Fprintf(&b, "FAIL  %s: %s\n", oneLine(r.Name), oneLine(r.Error))
		}
	}
	return exitWith(code, e.print("receivers", map[string]any{"receivers": list}, b.String))
}

func receiversText(list []notices.Receiver) string {
	if len(list) == 0 {
		return noReceivers + "\n"
	}
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "NAME\tFORMAT\tTO\tON")
	for _, r := range list {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", oneLine(r.Name), r.Format, oneLine(r.To), strings.Join(r.Events, ", "))
	}
	_ = t.Flush() // into memory
	return b.String()
}
