package kubernetes

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// blueprint has the objects of a submission, but not the data of its Secrets.
type blueprint struct {
	launch         *launch
	job            fields
	master, worker fields // Pods
}

// lostNodeSeconds is how long the master stays on a node that does not answer. The default of 300 s would outlast the
// lease of the workers.
const lostNodeSeconds = 20

// newBlueprint describes the n-th submission of a run. It reads only the templates.
func newBlueprint(k siteconf.Kubernetes, spec *job.Spec, run, folder, user string, n int64) (_ *blueprint, err error) {
	if k.Image == "" {
		problem := errcode.New(diag.CodeSiteValue, "", errors.New("kubernetes.image is not set"))
		problem.Hint = "push the image of make image to your registry, and name it in weft-site.json or with -D kubernetes.image=..."
		return nil, problem
	}
	l := &launch{Run: run, Folder: folder, Job: jobName(run, folder, n), ClusterTimeout: spec.Setting.Timeout.Cluster,
		StartTimeout: k.StartTimeout, WorkerLease: k.WorkerLease}
	b, size := &blueprint{launch: l}, plan.SizeOf(spec.Setting, spec.Setting.Channel)
	master := podSettings{role: roleMaster, template: k.MasterTemplate, cores: k.MasterCPU, memoryMiB: size.MasterMiB, memorySetting: "yarn.masterMemoryMiB"}
	if b.master, err = master.pod(k, l, spec); err != nil {
		return nil, err
	}
	worker := podSettings{role: roleWorker, template: k.WorkerTemplate, cores: workerCores(k, size), memoryMiB: size.ContainerMiB, memorySetting: "yarn.containerMemoryMiB"}
	if b.worker, err = worker.pod(k, l, spec); err != nil {
		return nil, err
	}
	// The master removes the deadline when it has started. So a master that cannot start ends the Job without any client.
	b.job = fields{"apiVersion": "batch/v1", "kind": "Job",
		"metadata": fields{"name": l.Job, "labels": l.labels(""),
			"annotations": fields{annotationRun: run, annotationName: spec.Name, annotationFolder: folder, annotationUser: user}},
		"spec": fields{"suspend": true, "backoffLimit": spec.Setting.YARN.MaxMasterAttempts - 1, "activeDeadlineSeconds": secondsOf(k.StartTimeout),
			"ttlSecondsAfterFinished": secondsOf(k.KeepEnded), "template": templateOf(b.master)}}
	l.Worker, err = json.Marshal(b.worker)
	return b, err
}

func workerCores(k siteconf.Kubernetes, size plan.Size) string {
	return cmp.Or(k.WorkerCPU, strconv.Itoa(size.VCores))
}

func secondsOf(d jsonconfig.Duration) int64 {
	return int64((time.Duration(d) + time.Second - 1) / time.Second)
}

func templateOf(pod fields) fields { return fields{"metadata": pod["metadata"], "spec": pod["spec"]} }

// named returns a Pod with a name.
func named(pod fields, name string) fields {
	pod = maps.Clone(pod)
	meta := maps.Clone(pod["metadata"].(fields)) // podSettings.pod has made it
	meta["name"], pod["metadata"] = name, meta
	return pod
}

// secret returns one of the two Secrets of a submission. role is empty for that of all pods.
func (b *blueprint) secret(role string, owners []api.Owner, data map[string][]byte) api.Secret {
	name := b.launch.Job
	if role == roleMaster {
		name = masterSecretName(name)
	}
	return api.Secret{Meta: api.Meta{Name: name, Labels: b.launch.labels(role), Owners: owners}, Immutable: true, Data: data}
}

// Objects returns what the first submission of a run would create, with one of its workers. It connects to nothing, and the
// Secrets have no data.
func Objects(s *backend.Session, staging, run string, spec *job.Spec) ([]map[string]any, error) {
	uri, err := stagingURI(s, staging)
	if err != nil {
		return nil, err
	}
	user, _ := s.Getenv("USER")
	b, err := newBlueprint(s.Site.Kubernetes, spec, run, folderURI(uri, run), user, 1)
	if err != nil {
		return nil, err
	}
	objects := []fields{b.job}
	for _, role := range []string{"", roleMaster} {
		meta := b.secret(role, nil, nil).Meta
		objects = append(objects, fields{"apiVersion": "v1", "kind": "Secret", "immutable": true, "metadata": fields{"name": meta.Name, "labels": meta.Labels}})
	}
	return inNamespace(s.Site.Kubernetes, append(objects, named(b.worker, workerName(b.launch.Job, 1)))), nil
}

// inNamespace gives objects the namespace of the site. Without one kubectl takes that of its context, as weft does.
func inNamespace(k siteconf.Kubernetes, objects []fields) []fields {
	for _, o := range objects {
		if k.Namespace != "" {
			o["metadata"].(fields)["namespace"] = k.Namespace // this package has made them
		}
	}
	return objects
}

// podSettings are what differs between the pods of the two roles.
type podSettings struct {
	role, template, cores string
	memoryMiB             int
	memorySetting         string
}

// pod returns the template of a role with the fields of weft. It passes the level restricted of Pod Security.
func (s podSettings) pod(k siteconf.Kubernetes, l *launch, spec *job.Spec) (fields, error) {
	setting := "kubernetes." + s.role + "Template"
	builder, err := readTemplate(s.template)
	if err != nil {
		return nil, templateError(setting, s.template, err)
	}
	s.addMetadata(builder.root().child("metadata"), l)
	parts := partsOf(l.Job, s.role)
	addMountedSecrets(&parts, spec.MountedSecrets())
	pod := builder.root().child("spec")
	s.addPodFields(pod, k)
	s.addContainer(pod, k, parts)
	addVolumes(pod, parts.Volumes)
	if len(builder.problems) > 0 {
		return nil, templateError(setting, s.template, errors.New(strings.Join(builder.problems, "; ")))
	}
	builder.pod["apiVersion"], builder.pod["kind"] = "v1", "Pod"
	return builder.pod, nil
}

func (s podSettings) addMetadata(meta part, l *launch) {
	for _, key := range slices.Sorted(maps.Keys(meta.fields)) {
		if key != "labels" && key != "annotations" {
			meta.own(key, nil, "")
		}
	}
	labels, annotations := meta.child("labels"), meta.child("annotations")
	for _, names := range []part{labels, annotations} {
		for _, key := range slices.Sorted(maps.Keys(names.fields)) {
			if isOwnName(key) {
				names.own(key, nil, "")
			}
		}
	}
	for key, value := range l.labels(s.role) {
		labels.fields[key] = value
	}
	// An injected proxy keeps a pod from ending, and breaks the connections that weft opens before the proxy is ready.
	labels.preset("sidecar.istio.io/inject", "false")
	annotations.preset("linkerd.io/inject", "disabled")
	if s.role == roleMaster { // each eviction uses one of its attempts
		annotations.preset("karpenter.sh/do-not-disrupt", "true")
		annotations.preset("cluster-autoscaler.kubernetes.io/safe-to-evict", "false")
	}
}

func (s podSettings) addPodFields(pod part, k siteconf.Kubernetes) {
	pod.own("restartPolicy", "Never", "")
	pod.own("serviceAccountName", k.ServiceAccount, "kubernetes.serviceAccount")
	pod.own("serviceAccount", nil, "kubernetes.serviceAccount")
	pod.own("automountServiceAccountToken", s.role == roleMaster, "")
	pod.own("terminationGracePeriodSeconds", secondsOf(k.GracePeriod), "kubernetes.gracePeriod")
	pod.own("activeDeadlineSeconds", nil, "timeout.run")
	pod.own("imagePullSecrets", nil, "kubernetes.imagePullSecrets")
	for _, name := range k.ImagePullSecrets {
		pod.add("imagePullSecrets", fields{"name": name})
	}
	for _, key := range []string{"hostNetwork", "hostPID", "hostIPC"} {
		pod.own(key, nil, "")
	}
	pod.preset("enableServiceLinks", false) // weft needs no variables for the Services of the namespace
	security := pod.child("securityContext")
	security.refuseWeaker()
	security.own("runAsNonRoot", true, "")
	security.preset("seccompProfile", fields{"type": "RuntimeDefault"})
	if s.role != roleMaster {
		return
	}
	tolerated := pod.items("tolerations", "key")
	for _, taint := range []string{"node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"} {
		if !slices.ContainsFunc(tolerated, func(t part) bool { return t.text("key") == taint }) {
			pod.add("tolerations", fields{"key": taint, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": lostNodeSeconds})
		}
	}
}

func (s podSettings) addContainer(pod part, k siteconf.Kubernetes, parts podParts) {
	if len(pod.items("containers", "name")) == 0 {
		pod.fields["containers"] = []any{fields{"name": containerName}}
	}
	for _, c := range pod.items("containers", "name") {
		if c.text("name") != containerName {
			c.refuse("name", "must be "+containerName+": a sidecar belongs in initContainers, with restartPolicy Always")
			continue
		}
		c.own("image", k.Image, "kubernetes.image")
		c.own("imagePullPolicy", k.ImagePullPolicy, "kubernetes.imagePullPolicy")
		c.own("command", nil, "")
		c.own("args", parts.Args, "")
		c.own("restartPolicy", nil, "")
		c.own("terminationMessagePath", nil, "")
		c.preset("terminationMessagePolicy", "FallbackToLogsOnError")
		requests, limits, memory := c.child("resources").child("requests"), c.child("resources").child("limits"), fmt.Sprintf("%dMi", s.memoryMiB)
		requests.own("cpu", s.cores, "kubernetes."+s.role+"Cpu")
		requests.own("memory", memory, s.memorySetting)
		limits.own("memory", memory, s.memorySetting)
		security := c.child("securityContext")
		security.refuseWeaker()
		security.own("runAsNonRoot", nil, "")
		security.own("privileged", nil, "")
		security.own("allowPrivilegeEscalation", false, "")
		security.own("readOnlyRootFilesystem", true, "")
		security.own("capabilities", fields{"drop": []string{"ALL"}}, "")
		for _, variable := range c.items("env", "name") {
			if slices.ContainsFunc(parts.Env, func(own any) bool { return own.(fields)["name"] == variable.text("name") }) { // partsOf has made them
				variable.own("name", nil, "")
			}
		}
		c.add("env", parts.Env...)
		for _, mount := range c.items("volumeMounts", "mountPath") {
			if isOwnFolder(mount.text("mountPath")) {
				mount.own("mountPath", nil, "")
			}
		}
		c.add("volumeMounts", parts.Mounts...)
	}
}

// addVolumes adds the volumes of weft. A template may replace that of temporary files, for example to limit it.
func addVolumes(pod part, volumes []any) {
	for _, v := range pod.items("volumes", "name") {
		if name := v.text("name"); name == volumeTmp {
			volumes = slices.DeleteFunc(volumes, func(own any) bool { return own.(fields)["name"] == volumeTmp }) // partsOf has made them
		} else if strings.HasPrefix(name, "weft-") {
			v.own("name", nil, "")
		}
	}
	pod.add("volumes", volumes...)
}

// volumeSecrets has the keys of Secrets that the job names.
const volumeSecrets = "weft-secrets"

func addMountedSecrets(parts *podParts, secrets []job.MountedSecret) {
	var sources []any
	for _, m := range secrets {
		sources = append(sources, fields{"secret": fields{"name": m.Name, "items": []any{fields{"key": m.Key, "path": path.Join(m.Name, m.Key)}}}})
	}
	if sources != nil {
		parts.Volumes = append(parts.Volumes, fields{"name": volumeSecrets, "projected": fields{"defaultMode": 0o444, "sources": sources}})
		parts.Mounts = append(parts.Mounts, fields{"name": volumeSecrets, "mountPath": job.MountedSecretsDir, "readOnly": true})
	}
}
