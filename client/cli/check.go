package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

func newCheckCommand(e *env) *cobra.Command {
	var flags jobFlags
	var connect bool
	var stateDir string
	cmd := &cobra.Command{
		Use:   "check JOB",
		Short: "Find the mistakes in a job before it runs",
		Long: `Checks a job file: syntax, keys, types, values, variables and secrets. With
--connect it also asks the source, the target and the cluster whether they can be
reached and logged in to, whether tables, columns and folders exist, and whether
rights, space, queue and container size suffice. It changes nothing.

Each line begins with OK, NOTE, WARN or FAIL. All problems are reported at once.`,
		Example: `  weft check orders.json -p bizdate=20260301
  weft check orders.json --connect`,
		GroupID: groupJob,
		Args:    oneArg(jobName),
		RunE: func(cmd *cobra.Command, list []string) error {
			c := &jobCheck{env: e, path: list[0], stateDir: stateDir}
			if err := c.checkFile(cmd, &flags); err != nil {
				return err
			}
			switch {
			case c.spec == nil:
			case connect:
				if err := c.checkSystems(cmd.Context()); err != nil {
					return err
				}
			default:
				c.checkSecrets(cmd.Context())
			}
			return c.print()
		},
	}
	flags.add(cmd)
	cmd.Flags().StringVar(&stateDir, "state-dir", "", "folder of the state of runs of weft run (~/.weft)")
	cmd.Flags().BoolVar(&connect, "connect", false, "also ask the source, the target and the cluster")
	return cmd
}

func (c *jobCheck) checkFile(cmd *cobra.Command, flags *jobFlags) error {
	spec, found, err := c.env.readJob(cmd, c.path, flags)
	if err != nil {
		return err
	}
	c.spec, c.diagnostics = spec, found
	if spec == nil {
		c.add(plugins.Fail, "", "job", fmt.Sprintf("%s cannot run: %s", c.path, diagnosticCounts(found)), "")
		return nil
	}
	c.add(plugins.OK, "", "job", fmt.Sprintf("%s: %s job, %s -> %s", spec.Name, spec.Dialect, spec.Reader.Plugin, spec.Writer.Plugin), "")
	c.add(plugins.OK, "", "job", "error limit: "+limitText(spec.Setting.ErrorLimit), "")
	if spec.Dialect != plugins.DialectNative {
		c.add(plugins.Note, "", "job", valuesText(spec.Dialect), "")
	}
	c.env.offerKeytabs(spec)
	if err := c.env.completeDirty(spec); err != nil {
		c.addFailure("job", err)
	}
	return nil
}

// diagnosticCounts says how many failures, warnings and notes there are.
func diagnosticCounts(list []job.Diagnostic) string {
	found := make(map[string]int)
	for _, d := range list {
		found[d.Level()]++
	}
	var parts []string
	for _, level := range []string{"error", "warning", "note"} {
		if n := found[level]; n > 0 {
			parts = append(parts, plural(n, level))
		}
	}
	return strings.Join(parts, ", ")
}

// checkSecrets reports missing secrets as notes, not failures: a job may be checked on a machine
// that does not have them.
func (c *jobCheck) checkSecrets(ctx context.Context) {
	_, found := c.env.tryResolveSecrets(ctx, c.spec)
	for _, d := range found {
		c.add(plugins.Note, "", "job", d.Text, cmp.Or(d.Hint, "run and submit need it"))
	}
}

// checkSystems checks source, target and cluster, each within a deadline. It continues after
// failures.
func (c *jobCheck) checkSystems(ctx context.Context) error {
	open, err := c.env.resolveSecrets(ctx, c.spec)
	if err != nil {
		return err
	}
	if err := c.checkPlugins(ctx, open); err != nil {
		return err
	}
	if !c.failed() {
		c.checkPositions(ctx, open)
	}
	c.checkCluster(ctx, open)
	return ctx.Err()
}

// print shows the result and gives the exit code of the first failure.
func (c *jobCheck) print() error {
	exit := errcode.ExitOK
	if job.Failed(c.diagnostics) {
		exit = errcode.ExitUsage
	}
	for _, l := range c.lines {
		if exit == errcode.ExitOK && l.Severity == plugins.Fail {
			exit = errcode.ExitOf(l.Code)
		}
	}
	if err := c.show(exit); err != nil {
		return err
	}
	if exit != errcode.ExitOK {
		return reportedExit(exit)
	}
	return nil
}

func (c *jobCheck) show(exit int) error {
	if c.env.output == "json" {
		diagnostics := c.diagnostics
		if diagnostics == nil {
			diagnostics = []job.Diagnostic{}
		}
		return c.env.printJSON(map[string]any{"ok": exit == errcode.ExitOK, "exit_code": exit,
			"diagnostics": diagnostics, "checks": c.lines})
	}
	out := c.env.mask.Writer(c.env.stdout)
	if err := errcode.Diagnostics(out, c.diagnostics); err != nil {
		return fmt.Errorf("print diagnostics: %w", err)
	}
	var b strings.Builder
	if len(c.diagnostics) > 0 {
		b.WriteByte('\n')
	}
	for _, l := range c.lines {
		b.WriteString(l.String())
	}
	if _, err := out.Write([]byte(b.String())); err != nil {
		return fmt.Errorf("print checks: %w", err)
	}
	return nil
}

// checkCluster asks the ResourceManager for nodes, queue and the largest
// container, and HDFS for the staging folder. Without a Hadoop configuration it
// says so.
func (c *jobCheck) checkCluster(ctx context.Context, open *job.Spec) {
	cluster, err := c.env.cluster()
	if errors.Is(err, hadoopconf.ErrNotConfigured) && !c.env.files.Configured() {
		c.add(plugins.Note, "", "cluster", "no Hadoop configuration: weft run works, weft submit does not", "set HADOOP_CONF_DIR")
		return
	}
	if err != nil {
		c.addFailure("cluster", err)
		return
	}
	c.checkLocal(open, plugins.Note)
	limit := open.Setting.Timeout.Call
	c.withDeadline(ctx, "yarn", limit, func(ctx context.Context) error {
		return c.checkRoom(ctx, cluster, open.Setting.YARN, plan.SizeOf(open.Setting, open.Setting.Channel))
	})
	c.withDeadline(ctx, "staging", limit, func(ctx context.Context) error {
		return c.checkStaging(ctx, cluster, open.Setting.YARN.Staging)
	})
	if err := cluster.Close(); err != nil {
		c.addFailure("cluster", err)
	}
}

// checkRoom checks that the queue and the nodes take containers of a size.
func (c *jobCheck) checkRoom(ctx context.Context, cluster *hadoop.Cluster, y job.YARN, size plan.Size) (err error) {
	client, err := cluster.RM()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, client.Close()) }()
	reserved, err := client.NewApplication(ctx)
	if err != nil {
		return err
	}
	before := len(c.lines)
	if err := c.preflight(ctx, client, cluster.User, y, size, reserved.Max); err != nil {
		return err
	}
	if len(c.lines) == before {
		c.add(plugins.OK, "", "yarn", fmt.Sprintf("%s: queue %q accepts applications, and the cluster accepts containers of %d MiB",
			client.Address(), y.Queue, max(size.ContainerMiB, size.MasterMiB)), "")
	}
	return nil
}

// checkPositions adds to a check where the next run of an incremental job starts.
func (c *jobCheck) checkPositions(ctx context.Context, open *job.Spec) {
	c.withDeadline(ctx, "position", open.Setting.Timeout.Call, func(ctx context.Context) error {
		list, err := c.env.startPositions(ctx, open, c.stateDir)
		if err != nil {
			return err
		}
		for _, b := range list {
			if b.err != nil {
				report := errcode.ReportOf(b.err)
				c.add(plugins.Fail, report.Code, "position", "weft "+b.Verb+": "+report.Message, report.Hint)
				continue
			}
			c.add(plugins.OK, "", "position", "weft "+b.Verb+": "+b.Text, "")
			if b.start != nil {
				for _, w := range b.start.Warnings {
					c.add(w.Severity, "", "position", w.Text, w.Hint)
				}
			}
		}
		if len(list) == 2 && list[0].err == nil && list[1].err == nil && list[0].Location != "" && list[1].Location == "" {
			c.add(plugins.Warn, "", "position", fmt.Sprintf("weft submit reads all rows again: weft run has moved those up to %s, but its positions are on this machine", list[0].Location),
				"set startLocation for the first run on the cluster")
		}
		return nil
	})
}
