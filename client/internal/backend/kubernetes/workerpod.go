package kubernetes

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
)

// workerName returns the name of a worker's pod and Secret.
func workerName(job string, n int) string { return fmt.Sprintf("%s-%s-%d", job, roleWorker, n) }

// workerPod completes the pod of the launch for one worker. It keeps the fields of the template that weft does not know.
func (d *driver) workerPod(name string) (map[string]any, error) {
	var pod map[string]any
	decoder := json.NewDecoder(bytes.NewReader(d.Launch.Worker))
	decoder.UseNumber()
	if err := decoder.Decode(&pod); err != nil {
		return nil, fmt.Errorf("read the worker's pod in %s: %w", launchFile, err)
	}
	d.mu.Lock()
	image, excluded := d.image, slices.Clone(d.excluded)
	if time.Now().Before(d.avoidFrom) {
		excluded = nil
	}
	d.mu.Unlock()

	meta, spec := fieldOf(pod, "metadata"), fieldOf(pod, "spec")
	meta["name"], meta["ownerReferences"] = name, d.Job.AsOwner()
	fieldOf(meta, "annotations")[annotationProgram] = string(d.Program.encode())
	volume, container := elementOf(spec["volumes"], volumeRun), elementOf(spec["containers"], containerName)
	if volume == nil || container == nil {
		return nil, fmt.Errorf("the worker's pod in %s lacks the volume %s or the container %s", launchFile, volumeRun, containerName)
	}
	volume["projected"] = runVolume(d.Job.Name, name)["projected"]
	if image != "" {
		container["image"] = image
	}
	if len(excluded) > 0 {
		avoid(fieldOf(spec, "affinity", "nodeAffinity"), excluded)
		fieldOf(meta, "annotations")[annotationAvoids] = strings.Join(excluded, ",")
	}
	return pod, nil
}

// annotationAvoids lists the nodes against which a worker has a preference.
const annotationAvoids = "weft/avoids"

// avoidTimeout is how long a worker with that preference waits for a node. Karpenter before 1.5 starts no node for it.
const avoidTimeout = time.Minute

// waitsForPreference reports whether a pod has found no node since a time, and its preference may be the cause.
func waitsForPreference(pod *api.Pod, since time.Time) bool {
	return pod.Annotations[annotationAvoids] != "" && pod.Status.Conditions.Find("PodScheduled", "False") != nil && time.Since(since) > avoidTimeout
}

// avoid adds a preference against nodes. A rule would stop the run when all nodes of a small cluster are excluded.
func avoid(affinity map[string]any, nodes []string) {
	const key = "preferredDuringSchedulingIgnoredDuringExecution"
	var others []any
	for _, node := range nodes { // a requirement on a field takes one value
		others = append(others, map[string]any{"key": "metadata.name", "operator": "NotIn", "values": []string{node}})
	}
	terms, _ := affinity[key].([]any)
	affinity[key] = append(terms, map[string]any{"weight": 100, "preference": map[string]any{"matchFields": others}})
}

// fieldOf returns the object at a path, and adds it if it is missing.
func fieldOf(object map[string]any, path ...string) map[string]any {
	for _, key := range path {
		next, ok := object[key].(map[string]any)
		if !ok {
			next = map[string]any{}
			object[key] = next
		}
		object = next
	}
	return object
}

// elementOf returns the element of a list that has this name; nil if there is none.
func elementOf(list any, name string) map[string]any {
	elements, _ := list.([]any)
	for _, e := range elements {
		if object, ok := e.(map[string]any); ok && object["name"] == name {
			return object
		}
	}
	return nil
}

// pinnedImage returns the image of the master by its digest, so that a tag that moves does not change the workers. It returns ""
// for an image that has not come from a registry, because other nodes do not find that by its digest.
func pinnedImage(master *api.Pod, worker json.RawMessage) string {
	var pod struct {
		Spec struct {
			Containers []struct{ Name, Image, ImagePullPolicy string }
		}
	}
	if json.Unmarshal(worker, &pod) != nil {
		return "" // workerPod reports it
	}
	pulled, digest, ok := strings.Cut(master.Container(containerName).ImageID, "@")
	for _, c := range pod.Spec.Containers {
		if c.Name != containerName || !ok || c.ImagePullPolicy == "Never" || strings.Contains(c.Image, "@") {
			continue
		}
		repository := c.Image
		if i := strings.LastIndex(repository, ":"); i > strings.LastIndex(repository, "/") {
			repository = repository[:i]
		}
		if strings.HasSuffix("/"+pulled, "/"+repository) {
			return c.Image + "@" + digest
		}
	}
	return ""
}
