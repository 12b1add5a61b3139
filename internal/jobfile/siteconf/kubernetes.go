package siteconf

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// The values of Site.Cluster.
const (
	ClusterYARN       = "yarn"
	ClusterKubernetes = "kubernetes"
)

// Kubernetes says how runs execute on Kubernetes. A job cannot set it, and a run does not store it: each submission
// takes it from the site. The memory, the slots and the attempts of the master are those of YARN.
type Kubernetes struct {
	Context          string              `json:"context" doc:"The context of the kubeconfig. Default: the current one; without a kubeconfig, the account of this pod."`
	Namespace        string              `json:"namespace" doc:"The namespace of runs. Default: that of the context."`
	Image            string              `json:"image" doc:"The image with this version of weft. Runs need it."`
	ImagePullPolicy  string              `json:"imagePullPolicy" level:"advanced" values:"Always,IfNotPresent,Never" doc:"When a node pulls the image. Default: the rule of Kubernetes."`
	ImagePullSecrets []string            `json:"imagePullSecrets" level:"advanced" doc:"The Secrets with the logins for the registry."`
	ServiceAccount   string              `json:"serviceAccount" doc:"The service account of the pods. Only the master gets its token."`
	Staging          string              `json:"staging" doc:"The folder of runs and positions: a URI on an object store or on HDFS. Default: yarn.staging on the site's HDFS."`
	MasterCPU        string              `json:"masterCpu" level:"advanced" doc:"The cores that the master's pod requests, such as 500m or 2."`
	WorkerCPU        string              `json:"workerCpu" level:"advanced" doc:"The cores that a worker's pod requests. Default: yarn.vcores."`
	MasterTemplate   string              `json:"masterTemplate" level:"advanced" doc:"A file with a Pod in YAML or JSON, to which weft adds its fields for the master."`
	WorkerTemplate   string              `json:"workerTemplate" level:"advanced" doc:"The same for workers."`
	StartTimeout     jsonconfig.Duration `json:"startTimeout" level:"advanced" doc:"How long a run waits for a pod that cannot start. Then it fails and can be resumed."`
	WorkerLease      jsonconfig.Duration `json:"workerLease" level:"advanced" doc:"How long a worker continues without a master."`
	GracePeriod      jsonconfig.Duration `json:"gracePeriod" level:"advanced" doc:"The time that an evicted pod gets to seal its units."`
	KeepEnded        jsonconfig.Duration `json:"keepEnded" level:"advanced" doc:"How long the Job of an ended run stays, with its Secret and the master's pod."`
}

var (
	// labelExpr is a label of RFC 1123.
	labelExpr = lazyregexp.New(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`)
	coresExpr = lazyregexp.New(`^([1-9]\d{0,6}m|[1-9]\d{0,3}(\.\d{1,3})?|0\.([1-9]\d{0,2}|0[1-9]\d?|00[1-9]))$`)
)

// checkKubernetes refuses values that no cluster would take.
func (l *loader) checkKubernetes() {
	want := func(key string, ok bool, what string) {
		if !ok {
			l.fail(diag.CodeSiteValue, fmt.Sprintf("%s: %s: want %s", l.site.origin[key], key, what), "")
		}
	}
	const name, cores, second = "a name of a-z, 0-9 and -", "cores such as 500m, 0.5 or 2", jsonconfig.Duration(time.Second)
	k := l.site.Kubernetes
	want("cluster", l.site.Cluster == ClusterYARN || l.site.Cluster == ClusterKubernetes, "yarn or kubernetes")
	want("kubernetes.namespace", k.Namespace == "" || labelExpr().MatchString(k.Namespace), name)
	want("kubernetes.image", !strings.ContainsAny(k.Image, " \t\r\n"), "a name without spaces")
	want("kubernetes.imagePullPolicy", slices.Contains([]string{"", "Always", "IfNotPresent", "Never"}, k.ImagePullPolicy), "Always, IfNotPresent or Never")
	for _, secret := range k.ImagePullSecrets {
		want("kubernetes.imagePullSecrets", job.IsObjectName(secret), name)
	}
	want("kubernetes.serviceAccount", job.IsObjectName(k.ServiceAccount), name)
	want("kubernetes.masterCpu", coresExpr().MatchString(k.MasterCPU), cores)
	want("kubernetes.workerCpu", k.WorkerCPU == "" || coresExpr().MatchString(k.WorkerCPU), cores)
	want("kubernetes.masterTemplate", k.MasterTemplate == "" || l.isFindable("kubernetes.masterTemplate", k.MasterTemplate), "an absolute path")
	want("kubernetes.workerTemplate", k.WorkerTemplate == "" || l.isFindable("kubernetes.workerTemplate", k.WorkerTemplate), "an absolute path")
	want("kubernetes.startTimeout", k.StartTimeout >= second, "at least 1s")
	want("kubernetes.workerLease", k.WorkerLease >= second, "at least 1s")
	want("kubernetes.gracePeriod", k.GracePeriod >= second, "at least 1s")
	want("kubernetes.keepEnded", k.KeepEnded >= jsonconfig.Duration(time.Minute), "at least 1m")
}

// isFindable reports whether the path of a setting means one file. In a site file a relative path does not.
func (l *loader) isFindable(key, path string) bool {
	return filepath.IsAbs(path) || slices.ContainsFunc(l.site.layers, func(given layer) bool { return given.key == key })
}
