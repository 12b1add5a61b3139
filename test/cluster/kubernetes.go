package cluster

import (
	"context"
	"crypto/rand"
	_ "embed"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
)

var (
	//go:embed kubernetes_control.sh
	controlScript string
	//go:embed kubernetes_node.sh
	nodeScript string
)

// The addresses of the API server inside the cluster: for nodes, and as the Service "kubernetes" for pods.
const (
	controlAddress = "10.77.0.1"
	serviceAddress = "10.96.0.1"
)

// kubernetesLimit bounds each wait for the cluster. An idle machine needs ten seconds for the whole start.
const kubernetesLimit = 10 * time.Minute

// KubernetesOptions are settings for StartKubernetes. The zero value gives two nodes.
type KubernetesOptions struct {
	// ControlPlaneOnly starts no nodes. Jobs create pods, and quotas and Roles hold, but no pod ever runs.
	ControlPlaneOnly bool
	// NodeGrace is the time after which a silent node counts as lost. The default is 40 s.
	NodeGrace time.Duration
}

// Kubernetes is a private Kubernetes with real kubelets and containerd. It needs root. The caller must call Close.
//
// Its network has no link to the machine. This process relays TCP in both directions:
//
//   - The API server answers on 127.0.0.1 of the machine, as Kubeconfig says.
//   - A pod finds the other servers of this package on its own 127.0.0.1, at their usual ports. A server must have been
//     started before the pod. A server that is down resets a connection instead of refusing it.
//
// There is no DNS, no registry, and no Service besides "kubernetes".
type Kubernetes struct {
	// Kubeconfig is the path of the administrator's kubeconfig. Its namespace is "default".
	Kubeconfig string
	// Server is the URL of the API server.
	Server string
	// Nodes are the names of the nodes.
	Nodes []string

	box     *sandbox
	kit     kubernetesKit
	cgroups cgroupTree
	token   string
	client  *http.Client
	etcd    *process // it holds the network of the control plane
	api     *process
	door    *relay // from the machine to the API server
	nodes   map[string]*kubernetesNode
	pods    *podRelays
}

// kubernetesNode is process 1 of a node's namespaces.
type kubernetesNode struct {
	*process
	servers gate // between its pods and the servers of the machine
}

// StartKubernetes starts a cluster and waits until it can run pods. ctx limits only the start.
func StartKubernetes(ctx context.Context, opts KubernetesOptions) (_ *Kubernetes, err error) {
	if os.Geteuid() != 0 {
		return nil, errors.New("start Kubernetes: only root can make its namespaces and cgroups")
	}
	box, err := newSandbox("kube")
	if err != nil {
		return nil, err
	}
	k := &Kubernetes{box: box, Kubeconfig: box.path("kubeconfig"), token: rand.Text(), nodes: map[string]*kubernetesNode{}}
	if !opts.ControlPlaneOnly {
		k.Nodes = []string{"node1", "node2"}
	}
	setDefault(&opts.NodeGrace, 40*time.Second)
	for _, step := range []func(context.Context, KubernetesOptions) error{k.prepare, k.startControlPlane, k.startNodes, k.awaitReady} {
		if err := step(ctx, opts); err != nil {
			return nil, errors.Join(fmt.Errorf("start Kubernetes: %w", err), k.Close())
		}
	}
	return k, nil
}

// prepare fetches the programs, and makes the cgroups and the credentials.
func (k *Kubernetes) prepare(ctx context.Context, _ KubernetesOptions) (err error) {
	if k.kit, err = fetchKubernetes(ctx); err != nil {
		return err
	}
	port, err := k.box.ports.take()
	if err = errors.Join(err, k.box.mkdirs("log")); err != nil {
		return err
	}
	k.Server = fmt.Sprintf("https://127.0.0.1:%d", port)
	if k.cgroups, err = makeCgroups(k.box, append([]string{"control"}, k.Nodes...)); err != nil {
		return err
	}
	if err := writeCertificates(k.box.dir, net.ParseIP(controlAddress), net.ParseIP(serviceAddress)); err != nil {
		return err
	}
	if k.client, err = k.newClient(); err != nil {
		return err
	}
	return errors.Join(
		os.WriteFile(k.box.path("tokens.csv"), []byte(k.token+",admin,admin,system:masters\n"), 0o600),
		k.writeKubeconfig(k.Kubeconfig, k.Server, "default", k.token),
		k.writeKubeconfig(k.box.path("inside.kubeconfig"), "https://"+controlAddress, "default", k.token))
}

// member describes a process that first enters a cgroup of the cluster.
func (k *Kubernetes) member(name, cgroup string, argv ...string) *process {
	const enter = `for group in $CGROUPS; do echo 0 >"$group/cgroup.procs"; done; exec "$@"`
	return k.box.newProcess(name, append([]string{"/bin/sh", "-ec", enter, name}, argv...), []string{
		"PATH=" + k.kit.path(), "HOME=" + k.box.dir, "CGROUPS=" + strings.Join(k.cgroups.below(cgroup), " "),
		"CONTROL=" + controlAddress, "SERVICE=" + serviceAddress,
	})
}

// controlNetwork is the path of the control plane's network namespace.
func (k *Kubernetes) controlNetwork() string { return fmt.Sprintf("/proc/%d/ns/net", k.etcd.pid()) }

func (k *Kubernetes) inControl(argv ...string) []string {
	return append([]string{"nsenter", "--net=" + k.controlNetwork()}, argv...)
}

func (k *Kubernetes) startControlPlane(ctx context.Context, opts KubernetesOptions) error {
	k.etcd = k.member("etcd", "control", "/bin/sh", "-ec", controlScript)
	k.etcd.namespaces = syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID
	if err := k.etcd.start(); err != nil {
		return err
	}
	err := Await(ctx, kubernetesLimit, "etcd", func(context.Context) error {
		conn, err := dialIn(k.controlNetwork(), "127.0.0.1:2379")
		if err != nil {
			return errors.Join(err, k.etcd.alive())
		}
		return conn.Close()
	})
	if err != nil {
		return err
	}
	k.api = k.member("api", "control", k.inControl("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379",
		"--secure-port=443", "--advertise-address="+controlAddress, "--service-cluster-ip-range="+serviceAddress+"/24",
		"--tls-cert-file=server.pem", "--tls-private-key-file=server.key", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
		"--service-account-key-file=server.pem", "--service-account-signing-key-file=server.key", "--service-account-issuer=https://"+serviceAddress,
		"--enable-admission-plugins=OwnerReferencesPermissionEnforcement", "--kubelet-preferred-address-types=InternalIP",
		"--feature-gates=SizeBasedListCostEstimate=false")...) // this etcd is too old for that estimate
	if err := k.StartAPIServer(ctx); err != nil {
		return err
	}
	common := []string{"--kubeconfig=inside.kubeconfig", "--leader-elect=false", "--secure-port=0"}
	return errors.Join(
		k.member("scheduler", "control", append(k.inControl("kube-scheduler"), common...)...).start(),
		k.member("controllers", "control", append(k.inControl("kube-controller-manager", "--root-ca-file=ca.pem",
			"--service-account-private-key-file=server.key", "--flex-volume-plugin-dir="+k.box.path("flex"),
			"--node-monitor-period=2s", "--node-monitor-grace-period="+opts.NodeGrace.String()), common...)...).start())
}

func (k *Kubernetes) startNodes(context.Context, KubernetesOptions) (err error) {
	for i, name := range k.Nodes {
		p := k.member(name, name, "unshare", "--cgroup", "/bin/sh", "-ec", nodeScript)
		p.namespaces = syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC
		p.env = append(p.env, "N="+strconv.Itoa(i+1), "CONTROL_NETWORK="+k.controlNetwork(), "CNI="+k.kit.cni(),
			"TOOLS_IMAGE="+ToolsImage, "TOOLS_ARCHIVE="+k.kit.toolsArchive)
		k.nodes[name] = &kubernetesNode{process: p}
	}
	if k.pods, err = servePods(k.box, k.nodes); err != nil {
		return err
	}
	for _, n := range k.nodes {
		err = errors.Join(err, n.start())
	}
	return err
}

func (k *Kubernetes) awaitReady(ctx context.Context, _ KubernetesOptions) error {
	for _, name := range k.Nodes {
		if err := k.AwaitNode(ctx, name, true); err != nil {
			return err
		}
	}
	return k.awaitNamespace(ctx, "default")
}

// StopAPIServer kills the API server. Pods keep running.
func (k *Kubernetes) StopAPIServer() error {
	k.door.close()
	return k.api.kill()
}

// StartAPIServer starts the API server after StopAPIServer, and waits until it is ready.
func (k *Kubernetes) StartAPIServer(ctx context.Context) error {
	if err := k.api.start(); err != nil {
		return err
	}
	l, err := net.Listen("tcp4", strings.TrimPrefix(k.Server, "https://"))
	if err != nil {
		return err
	}
	k.door = newRelay(new(gate))
	k.door.serve(l, func() (net.Conn, error) { return dialIn(k.controlNetwork(), "127.0.0.1:443") })
	return k.await(ctx, "the API server", func(ctx context.Context) error {
		return errors.Join(k.api.alive(), k.Call(ctx, "GET", "/readyz", nil, nil))
	})
}

// Cut takes a node off the network. Its processes keep running, and their packets get no answer. With servers they also
// lose the servers of the machine. Otherwise they lose only the API server and the other node. A second call may
// change that.
func (k *Kubernetes) Cut(ctx context.Context, node string, servers bool) error {
	if err := k.setLink(ctx, node, "nomaster"); err != nil {
		return err
	}
	if servers {
		k.nodes[node].servers.shut()
	} else {
		k.nodes[node].servers.open()
	}
	return nil
}

// Reconnect undoes Cut. Data that has waited in connections arrives now.
func (k *Kubernetes) Reconnect(ctx context.Context, node string) error {
	if err := k.setLink(ctx, node, "master", "br0"); err != nil {
		return err
	}
	k.nodes[node].servers.open()
	return nil
}

func (k *Kubernetes) setLink(ctx context.Context, node string, how ...string) error {
	_, err := commandOutput(ctx, "/", []string{"PATH=" + k.kit.path()}, append(k.inControl("ip", "link", "set", node), how...)...)
	return err
}

// Expose lets pods that start later reach a port on 127.0.0.1 that this package has not given out, such as that of a mock.
func (k *Kubernetes) Expose(port int) { k.pods.expose(port) }

// WorkDir returns the folder of the cluster. The logs of its programs are in log.
func (k *Kubernetes) WorkDir() string { return k.box.dir }

// Close ends the cluster and removes its folder and its cgroups.
func (k *Kubernetes) Close() error {
	if k.door != nil {
		k.door.close()
	}
	if k.pods != nil {
		k.pods.close()
	}
	return k.box.close()
}
