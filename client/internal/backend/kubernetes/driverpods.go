package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
)

const (
	// The pods are listed once in listPause, and less often if they are many. A watch would have to be resumed and can fall silent.
	listPause       = time.Second
	listPausePerPod = 5 * time.Millisecond
	// parallelCalls limits the calls at one time, and roundPods the pods that one order creates or deletes.
	parallelCalls, roundPods = 16, 200
	// refusalPause is the wait after the API server has refused a worker.
	refusalPause = 3 * time.Second
	// A pending pod is explained by its events after eventsAfter, and by its age alone after slowAfter.
	eventsAfter, slowAfter = 10 * time.Second, time.Minute
	// surplusAfter is how long pods that are not needed stay pending. The scheduler asks for none while it pauses after a failure.
	surplusAfter = 5 * time.Second
)

// podManager is the state of the goroutine of a driver.
type podManager struct {
	*driver
	listDue, createDue, eventsDue time.Time
	surplusSince                  time.Time
	refusal                       obstacle // of the last creation
	round                         int      // the most pods of the next creation. It doubles, so that a quota refuses few
	warnings                      map[string][]api.Event
}

// managePods carries out the orders of heartbeats, and lists the pods, until ctx ends.
func (d *driver) managePods(ctx context.Context) {
	m := &podManager{driver: d, round: parallelCalls}
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.ordered:
		}
		m.obey(ctx)
		if time.Now().Before(m.listDue) {
			continue
		}
		pods, err := d.listPods(ctx, d.once)
		if m.listDue = time.Now().Add(listPause + time.Duration(len(pods))*listPausePerPod); err == nil {
			m.observe(pods)
			m.explain(ctx, pods)
		} else if ctx.Err() == nil {
			d.Log.Warn("list the workers", "err", err)
		}
	}
}

// listPods returns the masters and workers of this submission. Labels can be copied, so the owner decides.
func (d *driver) listPods(ctx context.Context, c *api.Client) ([]api.Pod, error) {
	pods, err := api.List[api.Pod](ctx, c, api.Pods, api.Selector{Labels: labelJob + "=" + d.Job.Name})
	return slices.DeleteFunc(pods, func(p api.Pod) bool {
		return !slices.ContainsFunc(p.Owners, func(o api.Owner) bool { return o.UID == d.Job.UID })
	}), err
}

// inherit takes the workers of earlier masters. It dismisses all other reserved names, whose Secrets may exist.
func (d *driver) inherit(pods []api.Pod) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.numbered = reservedBy(d.lease)
	for _, pod := range pods {
		if pod.Labels[labelRole] != roleWorker {
			continue
		}
		switch w := d.add(pod.Name); {
		case hasEnded(&pod), isOnLostNode(&pod):
			d.dismiss(pod.Name)
		case !d.Program.matches(programOf(&pod)):
			d.Log.Warn("a worker of another program is not adopted", "pod", pod.Name)
			d.dismiss(pod.Name)
		case pod.Container(containerName).State.Running != nil:
			w.state = working
			close(w.known)
			d.news.Kept = append(d.news.Kept, am.Grant{ID: pod.Name, Node: pod.Spec.NodeName})
		}
	}
	for n := 1; n <= d.numbered; n++ {
		if name := workerName(d.Job.Name, n); d.workers[name] == nil {
			d.dismiss(d.add(name).name)
		}
	}
}

// obey carries out the newest order.
func (m *podManager) obey(ctx context.Context) {
	m.mu.Lock()
	o := m.order
	if m.order = nil; o == nil {
		m.mu.Unlock()
		return
	}
	waiting := m.count(pending)
	var names []string
	for len(names) < min(o.least-waiting, m.round) && m.numbered < o.reserved && !time.Now().Before(m.createDue) && m.refusal == (obstacle{}) {
		m.numbered++
		names = append(names, m.add(workerName(m.Job.Name, m.numbered)).name)
	}
	m.dismissSurplus(waiting - o.most)
	m.mu.Unlock()

	if err := m.deleteWorkers(ctx, o.deletions[:min(len(o.deletions), roundPods)]); err != nil && ctx.Err() == nil {
		m.Log.Warn("delete a worker", "err", err)
	}
	switch {
	case len(names) > 0:
		m.noteCreation(inParallel(names, func(name string) error { return m.createWorker(ctx, name) }))
	case m.refusal != obstacle{} && o.least > waiting && !time.Now().Before(m.createDue): // a trial uses no name and no Secret
		pod, err := m.workerPod(workerName(m.Job.Name, 0))
		if err == nil {
			err = m.once.TryCreate(ctx, api.Pods, pod, nil)
		}
		m.noteCreation(err)
	}
}

// dismissSurplus dismisses pending workers that have not been needed for a while. It needs m.mu.
func (m *podManager) dismissSurplus(n int) {
	if n <= 0 || m.surplusSince.IsZero() {
		m.surplusSince = time.Time{}
		if n > 0 {
			m.surplusSince = time.Now()
		}
		return
	}
	for name, w := range m.workers {
		if n > 0 && w.state == pending && time.Since(m.surplusSince) > surplusAfter {
			m.dismiss(name)
			n--
		}
	}
}

func (m *podManager) noteCreation(err error) {
	if err == nil {
		m.refusal, m.round = obstacle{}, min(max(2*m.round, 1), roundPods)
		return
	}
	m.refusal, m.round, m.createDue = obstacle{err.Error(), hintAdmission}, 0, time.Now().Add(refusalPause)
	switch {
	case errors.Is(err, api.ErrQuota):
		m.refusal.hint = hintQuota
	case lacksPrivilege(err):
		m.refusal.hint = hintRole
	}
}

const hintRole = "bind the Role of weft (conf/kubernetes) to the service account of the pods (kubernetes.serviceAccount)"

// lacksPrivilege reports whether RBAC has refused a call.
func lacksPrivilege(err error) bool {
	return errors.Is(err, api.ErrForbidden) && strings.Contains(err.Error(), " cannot ") && strings.Contains(err.Error(), " in API group ") // the words of the API server
}

// inParallel calls f for all names, and returns the first error. Unlike parallel.Each, it continues after an error.
func inParallel(names []string, f func(name string) error) error {
	var g errgroup.Group
	g.SetLimit(parallelCalls)
	for _, name := range names {
		g.Go(func() error { return f(name) })
	}
	return g.Wait()
}

// createWorker creates the Secret first, so that the pod starts without delay. After an error either may exist, so it is dismissed.
func (d *driver) createWorker(ctx context.Context, name string) error {
	pod, err := d.workerPod(name)
	if err == nil {
		err = d.once.Create(ctx, api.Secrets, api.Secret{Immutable: true, Data: d.Files(name),
			Meta: api.Meta{Name: name, Labels: d.Launch.labels(roleWorker), Owners: d.Job.AsOwner()}}, nil)
	}
	if err == nil {
		err = d.once.Create(ctx, api.Pods, pod, nil)
	}
	if err != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.dismiss(name)
	}
	return err
}

func (d *driver) deleteWorkers(ctx context.Context, names []string) error {
	return inParallel(names, func(name string) error {
		err := errors.Join(d.once.Delete(ctx, api.Pods, name, api.Deletion{}), d.once.Delete(ctx, api.Secrets, name, api.Deletion{}))
		d.mu.Lock()
		defer d.mu.Unlock()
		if w := d.workers[name]; w != nil && err == nil {
			w.isDeleted = true
		}
		return err
	})
}

// observe turns a list of pods into news. No pod was created while the list was read.
func (m *podManager) observe(pods []api.Pod) {
	m.mu.Lock()
	defer m.mu.Unlock()
	listed := make(map[string]bool, len(pods))
	for i := range pods {
		pod := &pods[i]
		if listed[pod.Name] = true; pod.Name == m.Pod {
			listed[pod.Name], m.image = pod.Deleted.IsZero(), pinnedImage(pod, m.Launch.Worker)
		} else if pod.Labels[labelRole] == roleWorker {
			m.observeWorker(pod)
		}
	}
	if !listed[m.Pod] { // its node may not know yet, but the Job starts a successor
		m.replaced = notCurrent("pod %s was deleted", m.Pod)
	}
	for name, w := range m.workers {
		switch {
		case listed[name]:
		case w.isDeleted:
			delete(m.workers, name)
		case w.isLeaving:
			m.end(am.EndedContainer{ID: name, Exit: exitSIGTERM, Status: "Deleted", Kind: sched.EndHarmless, Cause: "the pod was deleted"})
		default:
			m.end(am.EndedContainer{ID: name, Exit: -1, Status: "Deleted", Kind: sched.EndLost, Cause: "the pod has vanished"})
		}
	}
}

func (m *podManager) observeWorker(pod *api.Pod) {
	w := m.workers[pod.Name]
	if w == nil { // a replaced master has created it late, or its creation had no answer
		m.dismiss(m.add(pod.Name).name)
		return
	}
	if w.state == pending {
		switch {
		case isLeaving(pod):
			m.dismiss(w.name)
		case hasEnded(pod), pod.Container(containerName).State.Running != nil:
			m.grant(w, pod.Spec.NodeName)
		case waitsForPreference(pod, w.since): // the next ones go without it
			m.avoidFrom = time.Now().Add(avoidTimeout)
			m.dismiss(w.name)
		case pod.Spec.NodeName != "" && time.Since(w.since) > time.Duration(m.Launch.StartTimeout): // another node may do better
			m.dismiss(w.name)
		}
	}
	switch {
	case w.state == dismissed:
	case hasEnded(pod):
		if t := pod.Container(containerName).State.Terminated; t != nil && strings.Contains(t.Message, "\ngoroutine ") {
			m.Log.Info("a worker has crashed", "pod", pod.Name, "stack", t.Message)
		}
		m.end(endOf(pod))
	case isLeaving(pod) && !w.isLeaving:
		w.isLeaving, m.news.Strict = true, append(m.news.Strict, w.name)
		wake(m.told)
	}
}

// explain finds why workers are missing. A reason stays until a worker starts, so that a pod that is replaced does not restart
// the wait of the run.
func (m *podManager) explain(ctx context.Context, pods []api.Pod) {
	var oldest *api.Pod
	var since time.Time
	m.mu.Lock()
	for i, pod := range pods {
		if w := m.workers[pod.Name]; w != nil && w.state == pending && (oldest == nil || w.since.Before(since)) {
			oldest, since = &pods[i], w.since
		}
	}
	m.mu.Unlock()
	var found, slow obstacle
	if oldest != nil {
		if found.cause, found.hint = whyWaiting(oldest, nil); found.cause == "" && time.Since(since) > eventsAfter {
			found.cause, found.hint = whyWaiting(oldest, m.warningsOf(ctx, oldest))
		}
		if found.cause != "" {
			found.cause = "pod " + oldest.Name + ": " + found.cause
		} else if time.Since(since) > slowAfter {
			slow = obstacle{fmt.Sprintf("pod %s has not started, and Kubernetes gives no reason", oldest.Name), hintDescribe}
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.obstacle = cmp.Or(found, m.refusal, m.obstacle, slow)
}

// warningsOf reads the events of one pod, at most once in eventsAfter/2.
func (m *podManager) warningsOf(ctx context.Context, pod *api.Pod) []api.Event {
	if time.Now().After(m.eventsDue) {
		events, err := m.once.Warnings(ctx, pod.UID)
		if err != nil {
			m.Log.Debug("read the events of a worker", "err", err)
		}
		m.warnings, m.eventsDue = map[string][]api.Event{pod.UID: events}, time.Now().Add(eventsAfter/2)
	}
	return m.warnings[pod.UID]
}
