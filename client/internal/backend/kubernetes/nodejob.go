package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// ownJob is the Job of a master, as last read.
type ownJob struct {
	*api.Job
	client *api.Client
	name   string
}

// insist repeats a call that is refused. An API server that has just started refuses calls until it has read the Roles.
func insist(ctx context.Context, call func() error) error {
	isRefused := func(err error) bool { return lacksPrivilege(err) || errors.Is(err, api.ErrUnauthorized) }
	err := retry.Backoff{First: 200 * time.Millisecond, Most: 2 * time.Second, Tries: 8}.Do(ctx, isRefused, call)
	if lacksPrivilege(err) {
		problem := errcode.New(errcode.BadRequest, "", err)
		problem.Hint = hintRole
		return problem
	}
	return err
}

func (j *ownJob) read(ctx context.Context) error {
	return insist(ctx, func() (err error) {
		j.Job, err = api.Get[api.Job](ctx, j.client, api.Jobs, j.name)
		return err
	})
}

// change reads the Job and applies a patch that depends on it.
func (j *ownJob) change(ctx context.Context, patchOf func() (map[string]any, error)) error {
	for {
		if err := j.read(ctx); err != nil {
			return err
		}
		patch, err := patchOf()
		if err != nil {
			return err
		}
		fieldOf(patch, "metadata")["resourceVersion"] = j.ResourceVersion
		err = insist(ctx, func() error { return j.client.Patch(ctx, api.Jobs, j.name, patch, nil) })
		if !errors.Is(err, api.ErrConflict) {
			return err
		}
	}
}

// liftDeadline removes the deadline that ends a Job whose first master cannot start.
func (j *ownJob) liftDeadline(ctx context.Context) error {
	return j.change(ctx, func() (map[string]any, error) {
		if why, ok := j.Annotations[annotationStopped]; ok {
			return nil, fmt.Errorf("a client has stopped Job %s: %s", j.name, why)
		}
		return map[string]any{"spec": map[string]any{"activeDeadlineSeconds": nil}}, nil
	})
}

// outcome returns the end that an earlier master has given to the Job.
func (j *ownJob) outcome() (_ outcome, ok bool) {
	exit, err := strconv.Atoi(j.Annotations[annotationEnded])
	return outcome{exit: exit, cause: "an earlier master has ended the run; weft status shows how"}, err == nil
}

// end makes this master the last one, and removes the secrets of the run. After a failure the Job has no attempt left when
// this pod has ended. A lower limit would make it delete the pod, and with it the cause.
func (j *ownJob) end(ctx context.Context, exit int) error {
	err := j.change(ctx, func() (map[string]any, error) {
		patch := map[string]any{}
		fieldOf(patch, "metadata", "annotations")[annotationEnded] = strconv.Itoa(exit)
		if exit != 0 {
			fieldOf(patch, "spec")["backoffLimit"] = j.Status.Failed
		}
		return patch, nil
	})
	if err != nil {
		return err
	}
	return insist(ctx, func() error { return j.client.Delete(ctx, api.Secrets, masterSecretName(j.name), api.Deletion{}) })
}
