package cli

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/start"
)

// clusterFlag is the flag that replaces the site setting of the same name.
const clusterFlag = "cluster"

func addClusterFlag(cmd *cobra.Command) {
	cmd.Flags().String(clusterFlag, "", "the `CLUSTER`: yarn or kubernetes (default: the site setting cluster)")
}

// clusterDefines returns the site setting that --cluster stands for. The flag of weft position may also be true or false.
func clusterDefines(cmd *cobra.Command) []string {
	flag := cmd.Flags().Lookup(clusterFlag)
	if flag == nil || !flag.Changed || flag.NoOptDefVal != "" && isBoolean(flag.Value.String()) {
		return nil
	}
	return []string{"cluster=" + flag.Value.String()}
}

func isBoolean(text string) bool {
	_, err := strconv.ParseBool(text)
	return err == nil
}

func newRoleCommand(e *env) *cobra.Command {
	return &cobra.Command{
		Use:   "role",
		Short: "Print the privileges that weft needs on Kubernetes",
		Long: `Prints two service accounts as YAML, each with the smallest Role and its RoleBinding:

  weft          for the pods of runs; the setting kubernetes.serviceAccount names it
  weft-submit   for whoever submits them, such as a CronJob. Bind users to its Role

The command connects to nothing. An administrator of the namespace applies its output.`,
		Example: "  weft role -D kubernetes.namespace=etl | kubectl apply -f -",
		GroupID: groupRun,
		Args:    args(cobra.NoArgs),
		RunE: func(*cobra.Command, []string) error {
			return e.printObjects(kubernetes.Roles(e.client.Config.Site.Kubernetes))
		},
	}
}

// printDryRun prints the objects that weft submit would create.
func (e *env) printDryRun(cmd *cobra.Command, path string, f *runFlags) error {
	if e.client.Cluster() != operation.Kubernetes {
		return usage(cmd, errors.New("--dry-run prints objects of Kubernetes: add --cluster kubernetes, or use weft plan"))
	}
	if err := f.start.check(cmd); err != nil {
		return err
	}
	j, err := e.loadJob(cmd, path, &f.job)
	if err != nil {
		return err
	}
	objects, err := start.KubernetesObjects(e.client, j, f.start.RunID)
	if err != nil {
		return err
	}
	return e.printObjects(objects)
}

// printObjects prints objects of Kubernetes in a form that kubectl reads.
func (e *env) printObjects(objects []map[string]any) error {
	var documents []string
	for _, o := range objects {
		text, err := yaml.Marshal(o)
		if err != nil {
			return fmt.Errorf("print objects: %w", err)
		}
		documents = append(documents, string(text))
	}
	return e.print("objects", map[string]any{"apiVersion": "v1", "kind": "List", "items": objects}, func() string { return strings.Join(documents, "---\n") })
}
