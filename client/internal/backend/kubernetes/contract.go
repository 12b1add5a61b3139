package kubernetes

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
)

// This file says what the client and the pods agree on. The objects of a submission are:
//
//	object  name                made by  holds
//	Job     JOB                 client   the master's pod
//	Secret  JOB                 client   launch.json and the site file, for all pods
//	Secret  JOB-master          client   the application's secret, tokens, keytab, logins of stores
//	Lease   JOB                 master   the name of the current master's pod
//	pod     JOB-worker-N        master   a worker
//	Secret  JOB-worker-N        master   its key, tokens, logins of stores
//
// The Job owns all others. At the end of the run the master removes the workers and all Secrets but the first.
// Package mailbox has the files that they share in the run folder: the submission is JOB, and a process is a pod.
// The ApplicationID of a result is JOB.

// Labels of all objects of a submission.
const (
	labelManagedBy = "app.kubernetes.io/managed-by" // always "weft"
	labelRun       = "weft/run"                     // runLabel of the run id
	labelJob       = "weft/submission"              // the name of the Job
	labelRole      = "weft/role"                    // roleMaster or roleWorker; pods and their own Secrets only
)

// The values of labelRole.
const (
	roleMaster = "master"
	roleWorker = "worker"
)

// annotationEnded is set on the Job by the master that has ended the run. It holds the run's exit code. If that is not 0,
// the master also lowers backoffLimit, so that the Job fails with its pod.
const annotationEnded = "weft/exit-code"

// annotationStopped is set on the Job by a client that ends it without its master. It holds the cause.
const annotationStopped = "weft/stopped"

// containerName is the name of weft's container in every pod.
const containerName = "weft"

// runLabel returns a label value for a run. It tells runs with the same id in different staging folders apart.
func runLabel(run, folderURI string) string {
	name := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '-'
	}, strings.ToLower(run))
	sum := sha256.Sum256([]byte(folderURI))
	return strings.TrimLeft(fmt.Sprintf("%s-%x", strings.Trim(name[:min(len(name), 24)], "-"), sum[:5]), "-")
}

// jobName returns the name of the Job of a run's n-th submission. It leaves room for the suffixes of pods within 63 characters.
func jobName(run, folderURI string, submission int64) string {
	return fmt.Sprintf("weft-%s-%d", runLabel(run, folderURI), submission)
}

// masterSecretName returns the name of the Secret that only the master mounts.
func masterSecretName(job string) string { return job + "-master" }

// launchFormat changes when an older program would misread a launch.
const launchFormat = 1

// launch describes a submission to its pods. It holds no secret.
type launch struct {
	Format int `json:"format"`
	// Run is the run id, Folder the URI of the run folder, and Job the name of the Job.
	Run    string `json:"run"`
	Folder string `json:"folder"`
	Job    string `json:"job"`
	// ClusterTimeout is timeout.cluster. The others are the site settings of these names.
	ClusterTimeout jsonconfig.Duration `json:"patience"`
	StartTimeout   jsonconfig.Duration `json:"startTimeout"`
	WorkerLease    jsonconfig.Duration `json:"workerLease"`
	// Worker is a complete Pod with the labels and the podParts of a worker. The master sets its name, owner and volumeRun,
	// pins its image, and excludes nodes.
	Worker json.RawMessage `json:"worker"`

	// The function secretFiles sets the following.

	// User is the user of HDFS on a cluster without Kerberos.
	User string `json:"user,omitempty"`
	// HasKeytab says that the master replaces the tokens of all pods before they end.
	HasKeytab bool `json:"hasKeytab,omitempty"`
}

// labels returns the labels of an object. role may be empty.
func (l *launch) labels(role string) map[string]string {
	labels := map[string]string{labelManagedBy: "weft", labelRun: runLabel(l.Run, l.Folder), labelJob: l.Job}
	if role != "" {
		labels[labelRole] = role
	}
	return labels
}

// selector chooses the pods or Secrets of one role of a submission.
func selector(job, role string) string { return labelJob + "=" + job + "," + labelRole + "=" + role }

// The volumes of every pod, and where they are mounted.
const (
	volumeRun, runDir = "weft-run", "/weft/run"
	volumeTmp, tmpDir = "weft-tmp", "/tmp"
)

// The files in runDir, which are the keys of the Secrets. A master may also have hadoop.KeytabFile and hadoop.Krb5File.
const (
	launchFile      = "launch.json"
	siteFile        = "core-site.xml"
	credentialsFile = "credentials"  // tokens and keys, in Hadoop's format
	storesFile      = "stores.json"  // logins of object stores
	programFile     = "program.json" // tells a worker which program its master is
)

// Variables that the kubelet sets in every pod, beside hadoop.EnvMemory.
const (
	envPod   = "WEFT_POD"
	envPodIP = "WEFT_POD_IP"
)

// podParts are the fields of a pod that its process relies on. The image's entry point is weft. The pod also needs a memory
// limit, the restart policy Never, and as a master the token of its service account.
type podParts struct {
	// Args, Env and Mounts belong to the container.
	Args                 []string
	Env, Mounts, Volumes []any
}

// partsOf returns the parts of the pods of a role.
func partsOf(job, role string) podParts {
	type object = map[string]any
	field := func(name, path string) any {
		return object{"name": name, "valueFrom": object{"fieldRef": object{"fieldPath": path}}}
	}
	verb := hadoop.RoleContainer
	if role == roleMaster {
		verb = hadoop.RoleMaster
	}
	return podParts{
		Args: []string{string(verb), "--pod"},
		Env: []any{field(envPod, "metadata.name"), field(envPodIP, "status.podIP"),
			object{"name": hadoop.EnvMemory, "valueFrom": object{"resourceFieldRef": object{"resource": "limits.memory", "divisor": "1Mi"}}}},
		Mounts:  []any{object{"name": volumeRun, "mountPath": runDir, "readOnly": true}, object{"name": volumeTmp, "mountPath": tmpDir}},
		Volumes: []any{runVolume(job, job+"-"+role), object{"name": volumeTmp, "emptyDir": object{}}},
	}
}

// runVolume returns the volume with the files of all pods and those of one. The master's own Secret is optional, because a
// master may start after its predecessor has removed it. That master only reports the end.
func runVolume(job, own string) map[string]any {
	type object = map[string]any
	return object{"name": volumeRun, "projected": object{"defaultMode": 0o444, "sources": []any{
		object{"secret": object{"name": job}}, object{"secret": object{"name": own, "optional": own == masterSecretName(job)}}}}}
}
