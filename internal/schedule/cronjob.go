package schedule

import (
	"fmt"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// CronJob is a schedule on Kubernetes. Its pod is only the client, which submits the run.
type CronJob struct {
	Name  string
	Times Times
	Site  siteconf.Kubernetes
	// Args follow the program. Files are mounted in siteconf.DefaultConfDir.
	Args  []string
	Files map[string]string
	// SecretVariables and SecretFiles come from the Secret with the name of the CronJob.
	SecretVariables, SecretFiles []string
}

type object = map[string]any

// Text returns a ConfigMap and the CronJob. A comment says how to create the Secret.
func (c CronJob) Text() (string, error) {
	if err := c.Times.refuseLastDay("Kubernetes"); err != nil {
		return "", err
	}
	metadata := object{"name": c.Name}
	if c.Site.Namespace != "" {
		metadata["namespace"] = c.Site.Namespace
	}
	files, err := yaml.Marshal(object{"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": c.Files})
	if err != nil {
		return "", err
	}
	cronJob, err := yaml.Marshal(object{"apiVersion": "batch/v1", "kind": "CronJob", "metadata": metadata, "spec": object{
		"schedule":          c.Times.String(),
		"concurrencyPolicy": "Forbid",
		"jobTemplate":       object{"spec": object{"backoffLimit": 3, "template": object{"spec": c.pod()}}},
	}})
	return c.secretComment() + string(files) + "---\n" + string(cronJob), err
}

func fileKey(i int) string { return "file" + strconv.Itoa(i+1) }

func (c CronJob) secretComment() string {
	var flags string
	for _, name := range c.SecretVariables {
		flags += fmt.Sprintf(` --from-file=%s=<(printf %%s "$%[1]s")`, name)
	}
	for i, file := range c.SecretFiles {
		flags += " --from-file=" + job.ShellWord(fileKey(i)+"="+file)
	}
	if flags == "" {
		return ""
	}
	if c.Site.Namespace != "" {
		flags += " --namespace " + c.Site.Namespace
	}
	return "# Create the Secret first:\n#   kubectl create secret generic " + c.Name + flags + "\n"
}

func (c CronJob) pod() object {
	var args []string
	for _, arg := range c.Args {
		args = append(args, strings.ReplaceAll(arg, "$", "$$"))
	}
	volumes := []object{{"name": "conf", "configMap": object{"name": c.Name}}, {"name": "tmp", "emptyDir": object{}}}
	mounts := []object{{"name": "conf", "mountPath": siteconf.DefaultConfDir, "readOnly": true}, {"name": "tmp", "mountPath": "/tmp"}}
	if len(c.SecretFiles) > 0 {
		volumes = append(volumes, object{"name": "secrets", "secret": object{"secretName": c.Name}})
	}
	for i, file := range c.SecretFiles {
		mounts = append(mounts, object{"name": "secrets", "mountPath": file, "subPath": fileKey(i), "readOnly": true})
	}
	pullSecrets := []object{}
	for _, name := range c.Site.ImagePullSecrets {
		pullSecrets = append(pullSecrets, object{"name": name})
	}
	return object{
		"serviceAccountName": "weft-submit",
		"restartPolicy":      "Never",
		"imagePullSecrets":   pullSecrets,
		"securityContext":    object{"runAsNonRoot": true, "seccompProfile": object{"type": "RuntimeDefault"}},
		"volumes":            volumes,
		"containers": []object{{
			"name":  "weft",
			"image": c.Site.Image,
			// With the name of the Job as its run id, a second pod continues the run of the first, and has its dates.
			"args":            append(args, "--planned-time", jobPrefix+"$(RUN_ID)", "--run-id", "$(RUN_ID)"),
			"env":             []object{{"name": "RUN_ID", "valueFrom": object{"fieldRef": object{"fieldPath": "metadata.labels['job-name']"}}}},
			"envFrom":         []object{{"secretRef": object{"name": c.Name, "optional": len(c.SecretVariables) == 0}}},
			"resources":       object{"requests": object{"cpu": "50m", "memory": "256Mi"}, "limits": object{"memory": "256Mi"}},
			"securityContext": object{"readOnlyRootFilesystem": true, "allowPrivilegeEscalation": false, "capabilities": object{"drop": []string{"ALL"}}},
			"volumeMounts":    mounts,
		}},
	}
}
