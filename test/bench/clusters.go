package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/weft-hadoop/weft/test/cluster"
)

var (
	_ = register("yarnrate", yarnRateCases)
	_ = register("kubernetesrate", kubernetesRateCases)
)

// clusterSlots is the number of slots of every case here. They are in one container.
const clusterSlots = 2

// withoutStart returns two cases of the main job: one with ten rows, which measures the start, and one with all rows.
// target returns the URI of a folder, and empty removes its files.
func (p *place) withoutStart(c testCase, target func(folder string) string, empty func(ctx context.Context, folder string) error) []testCase {
	pair := []testCase{c, c}
	pair[0].name, pair[0].title, pair[0].against = c.name+"-start", c.title+", 10 rows", nil
	pair[0].rows, pair[0].reader = 10, p.mysql("tenrows")
	pair[1].rows, pair[1].reader, pair[1].start = p.rows, p.mysql("bench"), pair[0].name
	for i := range pair {
		name := pair[i].name
		pair[i].channel, pair[i].writer = clusterSlots, textWriter(target(name))
		pair[i].after = func(ctx context.Context) error { return empty(ctx, name) }
	}
	return pair
}

// yarnRateCases compare the main job on YARN with `weft run`, both into HDFS.
func yarnRateCases(ctx context.Context, p *place) ([]testCase, error) {
	if err := p.startMySQL(ctx); err != nil {
		return nil, err
	}
	hadoop, err := cluster.StartHadoop(ctx, cluster.HadoopOptions{NodeManagers: 2})
	if err != nil {
		return nil, err
	}
	p.closeAfterSuite(hadoop)
	pair := func(c testCase) []testCase {
		c.env = hadoop.ClientEnv()
		return p.withoutStart(c, func(folder string) string { return "hdfs://" + hadoop.NNAddr + "/out/" + folder },
			func(ctx context.Context, folder string) error { return hadoop.Remove(ctx, "/out/"+folder) })
	}
	onYARN := pair(testCase{name: "yarn", title: "MySQL to HDFS on YARN", verb: "submit", against: []string{"run"}})
	_, err = p.measure(ctx, onYARN[0]) // the first run brings the program to the nodes
	return append(pair(testCase{name: "run", title: "`weft run` to HDFS"}), onYARN...), err
}

// kubernetesRateCases compare the main job on Kubernetes with `weft run`, both into MinIO. Pods reach the servers through
// the relay of the test cluster, which costs CPU. So one `weft run` works in the network of a pod.
func kubernetesRateCases(ctx context.Context, p *place) ([]testCase, error) {
	if err := p.startMySQL(ctx); err != nil {
		return nil, err
	}
	store, err := cluster.StartObjectStore(ctx, cluster.ObjectStoreOptions{})
	if err != nil {
		return nil, err
	}
	p.closeAfterSuite(store)
	bucket, err := store.NewBucket(ctx)
	if err != nil {
		return nil, err
	}
	kube, err := cluster.StartKubernetes(ctx, cluster.KubernetesOptions{})
	if err != nil {
		return nil, err
	}
	p.closeAfterSuite(kube)
	image, err := kube.ImportWeft(ctx, p.weft)
	if err != nil {
		return nil, err
	}
	namespace, err := kube.NewNamespace(ctx, nil)
	if err != nil {
		return nil, err
	}
	env := append(store.Environ(), "KUBECONFIG="+namespace.Kubeconfig, "WEFT_CLUSTER=kubernetes",
		"WEFT_KUBERNETES_IMAGE="+image, "WEFT_KUBERNETES_STAGING="+bucket.URI("staging"))
	role := command{Args: []string{"sh", "-c", `"$0" role | "$1" apply -f -`, p.weft, kube.KubectlPath()}, Env: append(env, "HOME="+p.dir)}
	if _, err := role.run(ctx); err != nil {
		return nil, err
	}
	relayed, err := p.weftBehindRelay(ctx, kube, namespace)
	if err != nil {
		return nil, err
	}
	var cases []testCase
	for _, c := range []testCase{
		{name: "run", title: "`weft run` to S3"},
		{name: "relay", title: "`weft run` to S3 in the network of a pod", binary: relayed, against: []string{"run"}},
		{name: "kubernetes", title: "MySQL to S3 on Kubernetes", verb: "submit", against: []string{"run", "relay"}},
	} {
		c.env = env
		cases = append(cases, p.withoutStart(c, bucket.URI, func(ctx context.Context, folder string) error {
			keys, err := bucket.Keys(ctx, folder+"/")
			for i := 0; i < len(keys) && err == nil; i++ {
				err = bucket.Delete(ctx, keys[i])
			}
			return err
		})...)
	}
	return cases, nil
}

// weftBehindRelay returns a script that runs weft in the network of an idle pod.
func (p *place) weftBehindRelay(ctx context.Context, kube *cluster.Kubernetes, n *cluster.Namespace) (string, error) {
	if _, err := kube.Kubectl(ctx, "", "run", "idle", "--namespace", n.Name, "--image", cluster.ToolsImage); err != nil {
		return "", err
	}
	pod, err := n.AwaitPod(ctx, "idle", "Running")
	if err != nil {
		return "", err
	}
	script := filepath.Join(p.dir, "weft-behind-relay")
	return script, os.WriteFile(script, fmt.Appendf(nil, "#!/bin/sh\nexec nsenter --net --target %d '%s' \"$@\"\n", pod.Process(), p.weft), 0o755)
}
