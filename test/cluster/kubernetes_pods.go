package cluster

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
)

// podRelays gives each pod the servers of the machine on its own 127.0.0.1. The network plugin of the nodes asks for that
// through a named pipe, before the pod's containers start.
type podRelays struct {
	requests *os.File
	cache    string
	nodes    map[string]*kubernetesNode

	mu     sync.Mutex
	ports  map[int]bool      // it only grows, because a server may be down for a while
	relays map[string]*relay // by the id of the pod's sandbox; nil after close
}

func servePods(box *sandbox, nodes map[string]*kubernetesNode) (*podRelays, error) {
	if err := syscall.Mkfifo(box.path("pods.fifo"), 0o600); err != nil {
		return nil, fmt.Errorf("make pods.fifo: %w", err)
	}
	requests, err := os.OpenFile(box.path("pods.fifo"), os.O_RDWR, 0) // with a writer of its own, the pipe never ends
	if err != nil {
		return nil, err
	}
	p := &podRelays{requests: requests, cache: box.cache, nodes: nodes, ports: map[int]bool{}, relays: map[string]*relay{}}
	go func() {
		for lines := bufio.NewScanner(requests); lines.Scan(); {
			var verb, node, pod, network, answer string
			_, err := fmt.Sscan(lines.Text(), &verb, &node, &pod, &network, &answer)
			if err == nil {
				err = p.change(verb, node, pod, network)
			}
			problem := ""
			if err != nil {
				problem = err.Error()
			}
			go os.WriteFile(answer, []byte(problem+"\n"), 0o600) // it waits for its reader
		}
	}()
	return p, nil
}

// change starts (ADD) or stops (DEL) the relay of a pod. network names its namespace in the node's /run/netns.
func (p *podRelays) change(verb, node, pod, network string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if old := p.relays[pod]; old != nil {
		old.close()
		delete(p.relays, pod)
	}
	if verb != "ADD" || p.relays == nil {
		return nil
	}
	if err := p.findServers(); err != nil {
		return err
	}
	r := newRelay(&p.nodes[node].servers)
	p.relays[pod] = r
	return inNetwork(fmt.Sprintf("/proc/%d/root/run/netns%s", p.nodes[node].pid(), network), func() error {
		for port := range p.ports {
			address := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
			l, err := net.Listen("tcp4", address)
			if err != nil {
				return err
			}
			r.serve(l, func() (net.Conn, error) { return net.Dial("tcp4", address) })
		}
		return nil
	})
}

// findServers adds the ports of this package's blocks on which something listens.
func (p *podRelays) findServers() error {
	const listening = "0A"
	runtime.LockOSThread() // other threads may be in another namespace just now
	defer runtime.UnlockOSThread()
	for _, table := range []string{"tcp", "tcp6"} {
		text, err := os.ReadFile("/proc/thread-self/net/" + table)
		if err != nil && table == "tcp" { // a machine may lack IPv6
			return err
		}
		for line := range strings.Lines(string(text)) {
			f := strings.Fields(line)
			if len(f) < 4 || f[3] != listening {
				continue
			}
			_, hex, _ := strings.Cut(f[1], ":")
			port, err := strconv.ParseInt(hex, 16, 32)
			if err != nil {
				return fmt.Errorf("read the table of sockets: %w", err)
			}
			if _, err := os.Stat(filepath.Join(p.cache, "ports", fmt.Sprint(port-port%blockPorts))); err == nil {
				p.ports[int(port)] = true
			}
		}
	}
	return nil
}

func (p *podRelays) expose(port int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ports[port] = true
}

func (p *podRelays) close() {
	p.requests.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.relays {
		r.close()
	}
	p.relays = nil
}
