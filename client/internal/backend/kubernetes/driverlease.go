package kubernetes

import (
	"context"
	"errors"
	"maps"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
)

// The Lease names the pod of the current master. A new master takes it at once, and claims its generation afterwards. Nobody waits
// for it to expire, because the journal is the fence. Every heartbeat updates it on the condition of its version.

// annotationReserved is the highest number that a worker may have. A master raises it before it creates workers. So its successor
// uses no name twice, and finds all their Secrets without the privilege to list them.
const annotationReserved = "weft/workers"

func reservedBy(lease *api.Lease) int {
	n, _ := strconv.Atoi(lease.Annotations[annotationReserved]) // 0 in a new Lease
	return n
}

// takeLease makes this master the current one, unless its pod is being deleted. Such a pod starts late on a node that was cut off.
func (d *driver) takeLease(ctx context.Context) error {
	own, err := api.Get[api.Pod](ctx, d.Client, api.Pods, d.Pod)
	if errors.Is(err, api.ErrNotFound) || err == nil && !own.Deleted.IsZero() {
		return notCurrent("pod %s was deleted", d.Pod)
	}
	if err != nil {
		return err
	}
	for {
		taken := new(api.Lease)
		lease, err := api.Get[api.Lease](ctx, d.Client, api.Leases, d.Job.Name)
		switch {
		case errors.Is(err, api.ErrNotFound):
			lease = &api.Lease{Meta: api.Meta{Name: d.Job.Name, Labels: d.Launch.labels(""), Owners: d.Job.AsOwner()}}
			err = d.Client.Create(ctx, api.Leases, d.renewed(*lease, 0), taken)
		case err == nil:
			lease.Spec.Transitions++
			lease.Owners = d.Job.AsOwner() // it may be left from a deleted Job of this name
			err = d.Client.Update(ctx, api.Leases, lease.Name, d.renewed(*lease, reservedBy(lease)), taken)
		}
		if !errors.Is(err, api.ErrExists) && !errors.Is(err, api.ErrConflict) {
			d.lease = taken
			return err
		}
	}
}

// renewed returns the Lease as this master writes it. The time changes it, so that the server really stores it.
func (d *driver) renewed(lease api.Lease, reserved int) *api.Lease {
	annotations := map[string]string{}
	maps.Copy(annotations, lease.Annotations)
	annotations[annotationReserved] = strconv.Itoa(reserved)
	lease.Annotations, lease.Spec.Holder, lease.Spec.Renewed = annotations, d.Pod, time.Now().UTC().Format(api.MicroTime)
	return &lease
}

// confirm proves that this master is the current one. An answer that comes later than sched.CommitWindow would prove nothing.
func (d *driver) confirm(ctx context.Context, reserved int) error {
	ctx, cancel := context.WithTimeout(ctx, sched.CommitWindow)
	defer cancel()
	defer func() { d.lastTry = time.Now() }()
	for {
		stored := new(api.Lease)
		err := d.once.Update(ctx, api.Leases, d.lease.Name, d.renewed(*d.lease, reserved), stored)
		if err == nil {
			d.lease = stored
			return nil
		}
		if errors.Is(err, api.ErrConflict) { // also after an update whose answer was lost
			stored, err = api.Get[api.Lease](ctx, d.once, api.Leases, d.lease.Name)
		}
		switch {
		case errors.Is(err, api.ErrNotFound):
			return notCurrent("the Lease of Job %s was deleted", d.Job.Name)
		case err != nil:
			return err
		case stored.Spec.Holder != d.Pod || stored.UID != d.lease.UID:
			return notCurrent("pod %s has replaced this master", stored.Spec.Holder)
		}
		d.lease = stored
	}
}
