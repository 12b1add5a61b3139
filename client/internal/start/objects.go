package start

import (
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
)

// KubernetesObjects returns what Job would create on Kubernetes for a new run, and one of its workers. The Secrets have no data. It
// connects to no cluster. runID may be empty.
func KubernetesObjects(env *operation.Env, j *jobload.Job, runID string) (objects []map[string]any, err error) {
	id := RunIDOf(j, runID)
	op := env.Begin(id)
	defer op.End(&err)
	spec, err := jobload.Use(op, j)
	if err != nil {
		return nil, err
	}
	return kubernetes.Objects(op.Session, env.PlaceOf(operation.Kubernetes, spec.Setting).Staging, id, spec)
}
