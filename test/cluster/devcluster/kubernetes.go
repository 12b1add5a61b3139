package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
)

// kubernetesState describes a running Kubernetes and its object store.
type kubernetesState struct {
	Server  string `json:"server"`
	WorkDir string `json:"workDir"`
	Kubectl string `json:"kubectl"`
	Store   string `json:"store"` // URL
	Bucket  string `json:"bucket"`
}

// startKubernetes starts a Kubernetes and a MinIO with one bucket, and adds them to the state. A site file makes them the
// cluster and the staging folder of `weft submit`.
func startKubernetes(ctx context.Context, s *state, atEnd func(func() error)) error {
	store, err := cluster.StartObjectStore(ctx, cluster.ObjectStoreOptions{})
	if err != nil {
		return err
	}
	atEnd(store.Close)
	bucket, err := store.NewBucket(ctx)
	if err != nil {
		return err
	}
	k, err := cluster.StartKubernetes(ctx, cluster.KubernetesOptions{})
	if err != nil {
		return err
	}
	atEnd(k.Close)
	s.Kubernetes = &kubernetesState{Server: k.Server, WorkDir: k.WorkDir(), Kubectl: k.KubectlPath(), Store: store.URL, Bucket: bucket.Name}
	s.ClientEnv = append(append(s.ClientEnv, store.Environ()...), "KUBECONFIG="+k.Kubeconfig, "WEFT_CONF_DIR="+k.WorkDir(),
		"WEFT_DEV_KUBECTL="+k.KubectlPath(), "WEFT_DEV_BUCKET="+bucket.Name)
	template := filepath.Join(k.WorkDir(), "pod.yaml")
	const pod = `{apiVersion: v1, kind: Pod, spec: {containers: [{name: weft, env: [{name: AWS_EC2_METADATA_DISABLED, value: "true"}]}]}}`
	site, err := json.Marshal(cluster.Object{"cluster": "kubernetes", "kubernetes": cluster.Object{
		"staging": bucket.URI("staging"), "masterCpu": "100m", "workerCpu": "100m", "masterTemplate": template, "workerTemplate": template}})
	return errors.Join(err, os.WriteFile(template, []byte(pod), 0o644), os.WriteFile(filepath.Join(k.WorkDir(), "weft-site.json"), site, 0o644))
}

var errNoKubernetes = errors.New("no Kubernetes is up: devcluster up --kubernetes starts one")

// importImage puts an image with a weft on the nodes, and prints its name.
func importImage(ctx context.Context, h home, args []string) error {
	f := flags("image")
	if err := f.Parse(args); err != nil {
		return err
	}
	if f.NArg() != 1 {
		return fmt.Errorf("image takes the path of one weft: %q", f.Args())
	}
	s, err := h.read()
	if err != nil {
		return err
	}
	if s.Kubernetes == nil {
		return errNoKubernetes
	}
	name, err := cluster.ImportWeft(ctx, s.Kubernetes.WorkDir, f.Arg(0))
	if err == nil {
		fmt.Println(name)
	}
	return err
}

// objects returns a folder of the bucket.
func (s state) objects(prefix string) (compare.Folder, error) {
	if s.Kubernetes == nil {
		return nil, errNoKubernetes
	}
	bucket := &cluster.Bucket{Name: s.Kubernetes.Bucket, Store: &cluster.ObjectStore{URL: s.Kubernetes.Store}}
	return compare.Objects{Bucket: bucket, Prefix: filepath.Clean(prefix) + "/"}, nil
}
