//go:build long

package cluster

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// kubernetesTraces returns what the machine has of a cluster, and the settings that a kubelet would change.
func kubernetesTraces(t *testing.T, dir string) string {
	t.Helper()
	const script = `name=${1##*/}; ls -d "$1"; grep -h "$name" /proc/mounts; grep -l "$name" /proc/[0-9]*/cgroup
find /sys/fs/cgroup -name "$name"; ip -o link | cut -d: -f2; ip route; hostname
cd /proc/sys; cat vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_max* net/ipv4/ip_forward`
	out, err := exec.Command("sh", "-c", script, "traces", dir).Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func startToolsPod(t *testing.T, n *Namespace, name, node, script string) Pod {
	t.Helper()
	container := Object{"name": "main", "image": ToolsImage, "command": []string{"sh", "-c", script},
		"resources": Object{"limits": Object{"memory": "32Mi"}}}
	err := n.cluster.Call(t.Context(), "POST", n.Path("pods"), Object{"metadata": Object{"name": name},
		"spec": Object{"nodeName": node, "restartPolicy": "Never", "containers": []Object{container}}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	pod, err := n.AwaitPod(t.Context(), name, "Running", "Succeeded", "Failed")
	if err != nil {
		t.Fatal(err)
	}
	return pod
}

func TestKubernetes(t *testing.T) {
	ctx, before := t.Context(), kubernetesTraces(t, "/no-such-cluster")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	k, err := StartKubernetes(ctx, KubernetesOptions{NodeGrace: 20 * time.Second})
	check(err)
	defer k.Close()
	n, err := k.NewNamespace(ctx, map[string]string{"pods": "2"})
	check(err)

	// A pod reaches a server of the machine, and a pod on the other node.
	port, err := k.box.ports.take()
	check(err)
	server, err := net.Listen("tcp4", fmt.Sprint("127.0.0.1:", port))
	check(err)
	defer server.Close()
	echo := startToolsPod(t, n, "echo", "node2", fmt.Sprintf("nc localhost %d -e cat & exec nc -ll -p 8080 -e echo hello", port))
	check(server.(*net.TCPListener).SetDeadline(time.Now().Add(kubernetesLimit)))
	conn, err := server.Accept()
	check(err)
	defer conn.Close()
	startToolsPod(t, n, "caller", "node1", "until nc "+echo.Status.PodIP+" 8080 -e sh -c 'cat >&2'; do sleep 1; done")
	_, err = n.AwaitPod(ctx, "caller", "Succeeded")
	check(err)

	startToolsPod(t, n, "greedy", "node1", "tail /dev/zero")
	greedy, err := n.AwaitPod(ctx, "greedy", "Failed")
	check(err)
	if end := greedy.Status.ContainerStatuses[0].State.Terminated; end.ExitCode != 137 {
		t.Errorf("a pod above its memory limit ended with %+v", end)
	}

	// A node that is cut off keeps its processes, and their data waits.
	check(k.Cut(ctx, "node2", true))
	_, err = io.WriteString(conn, "late\n")
	check(errors.Join(err, k.AwaitNode(ctx, "node2", false), conn.SetReadDeadline(time.Now().Add(time.Second))))
	answers := bufio.NewReader(conn)
	if line, err := answers.ReadString('\n'); !errors.Is(err, os.ErrDeadlineExceeded) || echo.Process() == 0 {
		t.Errorf("behind the cut: process %d, answer %q, %v", echo.Process(), line, err)
	}
	check(errors.Join(k.Reconnect(ctx, "node2"), conn.SetReadDeadline(time.Now().Add(kubernetesLimit))))
	if line, err := answers.ReadString('\n'); line != "late\n" {
		t.Errorf("after the cut: %q, %v", line, err)
	}
	check(k.AwaitNode(ctx, "node2", true))

	check(k.StopAPIServer())
	if err := k.Call(ctx, http.MethodGet, "/readyz", nil, nil); !errors.Is(err, syscall.ECONNREFUSED) && !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("a stopped API server: %v", err)
	}
	check(k.StartAPIServer(ctx))
	if out, err := k.Kubectl(ctx, "", "-n", n.Name, "get", "pod/echo", "-o", "name"); out != "pod/echo\n" {
		t.Errorf("after the restart: %q, %v", out, err)
	}

	check(k.Close())
	if after := kubernetesTraces(t, k.WorkDir()); after != before {
		t.Errorf("the machine had\n%s\nand now has\n%s", before, after)
	}
}

// The test starts itself again as the owner of a cluster with a pod, and kills that process.
func TestKubernetesEndsWithItsKilledOwner(t *testing.T) {
	const role = "WEFT_TEST_KUBERNETES_OWNER"
	if os.Getenv(role) != "" {
		k, err := StartKubernetes(t.Context(), KubernetesOptions{})
		if err != nil {
			t.Fatal(err)
		}
		startToolsPod(t, &Namespace{Name: "default", cluster: k}, "idle", "node1", "sleep 9999")
		fmt.Println(k.WorkDir())
		syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}
	before := kubernetesTraces(t, "/no-such-cluster")
	owner := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	owner.Env = append(os.Environ(), role+"=1")
	out, err := owner.Output()
	dir := strings.TrimSpace(string(out))
	if !filepath.IsAbs(dir) {
		t.Fatalf("%v: %s", err, out)
	}
	err = Await(t.Context(), reapLimit, "the reaper", func(context.Context) error {
		if after := kubernetesTraces(t, dir); after != before {
			return fmt.Errorf("the machine had\n%s\nand now has\n%s", before, after)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
