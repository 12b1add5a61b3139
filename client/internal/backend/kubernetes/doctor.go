package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// doctor collects what `weft doctor` finds.
type doctor struct {
	*backend.Doctor
	cluster *Backend
}

// Doctor implements backend.Cluster.
func (k Cluster) Doctor(ctx context.Context, c *backend.Checks, o backend.DoctorOptions) {
	d := &doctor{Doctor: backend.NewDoctor(c), cluster: &Backend{session: c.Session, stagingSession: c.Fork()}}
	b := d.cluster
	defer b.stagingSession.Close()
	b.stagingSession.Files.Wait(backend.DoctorTimeout, c.Log)
	d.DescribeMachine(o.Version)
	d.DescribeSite()
	canSubmit := d.Check(ctx, "context", "kubectl version must work here", d.checkContext)
	if b.api != nil {
		defer b.api.Close()
	}
	var folder string
	hasStaging := d.Check(ctx, "staging", "name another folder with -D kubernetes.staging=...", func(ctx context.Context) (err error) {
		if b.staging, err = stagingURI(d.Session, k.Staging(d.Site, d.Setting.YARN)); err != nil {
			return err
		}
		folder = b.staging + "/" + job.NewRunID("doctor", time.Now())
		return b.checkStaging(ctx, d.Checks)
	})
	if opener, err := b.stagingSession.Files.Opener(fsys.Settings{}); hasStaging && err == nil { // checkStaging has reported an error
		defer d.RemoveFolder(ctx, opener, folder)
		hasStaging = d.CheckFiles(ctx, opener, folder)
	}
	if canSubmit {
		const remedy = "an administrator runs: weft role | kubectl apply -f -"
		canSubmit = d.Check(ctx, "rights", remedy, d.checkPrivileges) && d.Check(ctx, "account", remedy, d.checkAccount) &&
			d.Check(ctx, "pods", "", func(ctx context.Context) error {
				return b.checkAdmission(ctx, d.Checks, &job.Spec{Name: "doctor", Setting: d.Setting})
			})
		d.Check(ctx, "quota", "", d.checkQuota)
		canSubmit = d.Check(ctx, "nodes", "", d.checkNodes) && canSubmit
	}
	if d.Files.Configured() {
		d.CheckHive(ctx)
	}
	switch {
	case !o.Container && canSubmit:
		d.Add(plugins.Note, "", "image", "only a pod shows whether the nodes can pull "+d.Site.Kubernetes.Image, "weft doctor --container")
	case o.Container && canSubmit && hasStaging:
		d.tryRun(ctx, folder, o)
	case o.Container:
		d.Add(plugins.Note, "", "run", "no pod was started, because the cluster or the staging folder has a problem", "")
	}
}

func (d *doctor) checkContext(ctx context.Context) (err error) {
	b := d.cluster
	if b.api, err = openAPI(d.Session, backend.DoctorTimeout); err != nil {
		return err
	}
	version, err := b.api.Version(ctx)
	if err == nil {
		d.OK("context", "%s: Kubernetes %s at %s, namespace %s, user %s", cmp.Or(b.api.Context, "the account of this pod"), version, b.api.Server, b.api.Namespace, b.UserName(ctx))
	}
	return explained(err)
}

// missingPrivileges returns those for which may is false, each as "verb kind".
func missingPrivileges(privileges []privilege, may func(verb string, r privilege) (bool, error)) (missing []string, err error) {
	for _, r := range privileges {
		for _, verb := range r.verbs {
			isAllowed, err := may(verb, r)
			if err != nil {
				return nil, err
			}
			if !isAllowed {
				missing = append(missing, verb+" "+r.name())
			}
		}
	}
	return missing, nil
}

func (d *doctor) checkPrivileges(ctx context.Context) error {
	b := d.cluster
	missing, err := missingPrivileges(clientPrivileges, func(verb string, r privilege) (bool, error) { return b.api.May(ctx, verb, r.resource, r.subresource) })
	switch {
	case err != nil:
		return explained(err)
	case len(missing) > 0:
		d.Add(plugins.Fail, errcode.ClusterDenied, "rights", fmt.Sprintf("%s may not %s in namespace %s", b.UserName(ctx), strings.Join(missing, ", "), b.api.Namespace),
			fmt.Sprintf("an administrator applies the output of weft role, and binds you to the Role %s-submit", d.Site.Kubernetes.ServiceAccount))
	default:
		d.OK("rights", "%s may submit, follow and kill runs", b.UserName(ctx))
	}
	return nil
}

// checkAccount asks for the privileges of the master, which only an administrator of the namespace may do.
func (d *doctor) checkAccount(ctx context.Context) error {
	client, account := d.cluster.api, d.Site.Kubernetes.ServiceAccount
	reviews := api.Resource{Group: "authorization.k8s.io", Name: "localsubjectaccessreviews"}
	missing, err := missingPrivileges(masterPrivileges, func(verb string, r privilege) (bool, error) {
		var review struct{ Status struct{ Allowed bool } }
		err := client.Create(ctx, reviews, fields{"spec": fields{"user": "system:serviceaccount:" + client.Namespace + ":" + account,
			"groups":             []string{"system:serviceaccounts", "system:serviceaccounts:" + client.Namespace, "system:authenticated"},
			"resourceAttributes": fields{"namespace": client.Namespace, "verb": verb, "group": r.resource.Group, "resource": r.resource.Name, "subresource": r.subresource}}}, &review)
		return review.Status.Allowed, err
	})
	switch {
	case lacksPrivilege(err):
		d.Add(plugins.Note, "", "account", "you may not ask for the privileges of the service account "+account, "weft doctor --container tries them")
	case err != nil:
		return explained(err)
	case len(missing) > 0:
		d.Add(plugins.Fail, errcode.ClusterDenied, "account", fmt.Sprintf("the service account %s may not %s", account, strings.Join(missing, ", ")), "")
	default:
		d.OK("account", "the service account %s has the privileges of a master", account)
	}
	return nil
}

func (d *doctor) checkQuota(ctx context.Context) error {
	type quota struct {
		api.Meta `json:"metadata"`
		Status   struct{ Hard, Used map[string]string }
	}
	quotas, err := api.List[quota](ctx, d.cluster.api, api.ResourceQuotas, api.Selector{})
	switch {
	case lacksPrivilege(err):
		d.Add(plugins.Note, "", "quota", "you may not list quotas", "")
		return nil
	case err == nil && len(quotas) == 0:
		d.OK("quota", "the namespace has none")
	}
	for _, q := range quotas {
		var parts []string
		for _, name := range slices.Sorted(maps.Keys(q.Status.Hard)) {
			parts = append(parts, fmt.Sprintf("%s %s of %s", name, cmp.Or(q.Status.Used[name], "0"), q.Status.Hard[name]))
		}
		d.OK("quota", "%s has in use: %s", q.Name, strings.Join(parts, ", "))
	}
	return explained(err)
}

// checkNodes looks for a node that is large enough for each pod. A cluster may add nodes when a pod waits, so none is only a warning.
func (d *doctor) checkNodes(ctx context.Context) error {
	type node struct {
		Spec   struct{ Unschedulable bool }
		Status struct {
			Allocatable struct{ CPU, Memory resource.Quantity }
			Conditions  api.Conditions
		}
	}
	nodes, err := api.List[node](ctx, d.cluster.api, api.Nodes, api.Selector{})
	if lacksPrivilege(err) {
		d.Add(plugins.Note, "", "nodes", "you may not list nodes", "")
		return nil
	}
	if err != nil {
		return explained(err)
	}
	nodes = slices.DeleteFunc(nodes, func(n node) bool { return n.Spec.Unschedulable || n.Status.Conditions.Find("Ready", "True") == nil })
	k, size := d.Site.Kubernetes, plan.SizeOf(d.Setting, d.Setting.Channel)
	for _, pod := range []podSettings{{role: roleMaster, cores: k.MasterCPU, memoryMiB: size.MasterMiB, memorySetting: "yarn.masterMemoryMiB"},
		{role: roleWorker, cores: workerCores(k, size), memoryMiB: size.ContainerMiB, memorySetting: "yarn.containerMemoryMiB"}} {
		cores, err := resource.ParseQuantity(pod.cores)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(nodes, func(n node) bool {
			return n.Status.Allocatable.CPU.Cmp(cores) >= 0 && n.Status.Allocatable.Memory.Value()>>20 >= int64(pod.memoryMiB)
		}) {
			d.Add(plugins.Warn, "", "nodes", fmt.Sprintf("none of %s has %d MiB and %s cores for a %s", phrase.Plural(len(nodes), "ready node"), pod.memoryMiB, pod.cores, pod.role),
				fmt.Sprintf("lower %s or kubernetes.%sCpu, unless the cluster adds nodes by itself", pod.memorySetting, pod.role))
			return nil
		}
	}
	d.OK("nodes", "%s; the largest can hold a master or a worker", phrase.Plural(len(nodes), "ready node"))
	return nil
}

// tryRun executes a run with a staging folder of its own. That needs the image, the privileges of the master, the network between pods,
// and their access to the store.
func (d *doctor) tryRun(ctx context.Context, staging string, o backend.DoctorOptions) {
	result, err := o.Try(ctx, staging, o.Wait)
	switch {
	case err != nil:
		d.AddFailure("run", err)
	case result.State != job.StateSucceeded:
		hint := remedy.Before(result.Remedies(), remedy.Remedy.IsResume) // the run is removed
		d.Add(plugins.Fail, errcode.ReportOfEnd(plugins.Permanent, result.Reason, "", "").Code, "run", result.Cause, hint.String())
	default:
		d.OK("run", "%s has started a master and a worker with image %s, and they have used the staging folder", result.ApplicationID, d.Site.Kubernetes.Image)
	}
	trial := *d.cluster
	trial.staging = staging
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), backend.DoctorTimeout+backend.MasterExitTimeout)
	defer cancel()
	jobs, err := trial.jobsOf(ctx, backend.TrialRun)
	for _, j := range jobs {
		err = errors.Join(err, trial.api.Delete(ctx, api.Jobs, j.Name, api.Deletion{}))
		trial.awaitMasterGone(ctx, &j) // it writes its log into the folder
	}
	if err != nil {
		d.Add(plugins.Warn, "", "run", "the Job of the test was not removed: "+err.Error(), "")
	}
}
