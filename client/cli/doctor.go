package cli

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/client/internal/doctor"
)

func newDoctorCommand(e *env) *cobra.Command {
	var o checks.DoctorOptions
	var trial doctor.Options
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check that this machine, its cluster or a target is ready for weft",
		Long: `Checks a site without a job: configuration files, login, HDFS, staging folder, clock,
queue, Hive metastore and HiveServer2, with their versions. With --container it also
starts one container on YARN, and checks the same from that node.

On Kubernetes it checks context, staging folder, privileges, service account, admission of the
pods, quota and nodes. With --container it executes a small run, which also tries the image.

Without a cluster it checks the site files and the state folder.

Each line begins with OK, NOTE, WARN or FAIL, and a problem comes with its remedy. The
output has no secrets. The command creates the staging folder if it is missing, and
removes the test file that it writes there.

With --target it proves weft on your own server instead. It plays a copy, a retry, an overlap,
an upsert, a replace, a sync, a schema change, a diff and a retirement, and reads the rows back.
It touches only tables that it creates, and removes them, also after Ctrl-C. Its report has no
hosts, names or secrets.`,
		Example: "  weft doctor\n  weft doctor --container -D yarn.queue=etl\n  weft doctor --target oracle://scratch@db1/shop\n  weft doctor --target oss://lake/scratch/",
		GroupID: groupRun,
		Args:    args(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkDoctorFlags(cmd, trial.Target); err != nil {
				return usage(cmd, err)
			}
			if trial.Target != "" {
				return e.tryTarget(cmd, trial)
			}
			o.Version = e.build().String()
			report, err := checks.Doctor(cmd.Context(), e.client, o)
			if err != nil {
				return err
			}
			return e.printChecks(report)
		},
	}
	cmd.Flags().BoolVar(&o.Container, "container", false, "also start one container, and check from its node")
	cmd.Flags().DurationVar(&o.Wait, "wait", 5*time.Minute, "how long to wait for that container")
	cmd.Flags().StringVar(&trial.Target, "target", "", "play the main scenarios in the schema, database or folder at this `LOCATION`")
	cmd.Flags().StringArrayVar(&trial.Writer, "writer", nil, "any setting of that target's writer, as `KEY=VALUE`")
	cmd.Flags().StringVar(&trial.Format, "format", "", "the `FORMAT` of its files: csv, tsv, jsonl, avro, orc or parquet")
	addClusterFlag(cmd)
	return cmd
}

// checkDoctorFlags refuses the flags that would have no effect.
func checkDoctorFlags(cmd *cobra.Command, target string) error {
	flags := cmd.Flags()
	switch {
	case target == "" && flags.Changed("target"):
		return errors.New("--target is empty")
	case target == "" && (flags.Changed("writer") || flags.Changed("format")):
		return errors.New("--writer and --format need --target")
	case target != "" && (flags.Changed("container") || flags.Changed("wait") || flags.Changed(clusterFlag)):
		return errors.New("--target runs on this machine, so it takes none of --container, --wait and --cluster")
	}
	return nil
}
