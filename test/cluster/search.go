package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

// searchLimit bounds the start of a node, and each request.
const searchLimit = 8 * time.Minute

// Search is a cluster of one real node of Elasticsearch or OpenSearch, on the loopback
// interface. It has no TLS and no users, because Maven Central lacks these modules.
type Search struct {
	Version SearchVersion
	// Addr is the HTTP address, as host:port.
	Addr string

	box  *sandbox
	node *process
}

// StartSearch starts a node. settings are further settings, as key=value.
func StartSearch(ctx context.Context, version SearchVersion, settings ...string) (*Search, error) {
	return startSearch(ctx, version, append(quickStartFlags(), "-Xms256m", "-Xmx512m"), settings)
}

// StartSearchForBenchmark starts a node with a large heap and the optimising compiler.
func StartSearchForBenchmark(ctx context.Context, version SearchVersion) (*Search, error) {
	return startSearch(ctx, version, []string{"-Xms1500m", "-Xmx1500m", "-XX:+UseSerialGC"}, nil)
}

func startSearch(ctx context.Context, version SearchVersion, javaFlags, settings []string) (_ *Search, err error) {
	box, err := newSandbox("search")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("start %s: %w", version, err), box.close())
		}
	}()
	kit, java, err := searchKit(ctx, box.cache, version)
	if err != nil {
		return nil, err
	}
	httpPort, err1 := box.ports.take()
	nodePort, err2 := box.ports.take()
	if err := errors.Join(err1, err2, box.mkdirs("log", "config", "plugins"), os.Symlink(filepath.Join(kit, "modules"), box.path("modules"))); err != nil {
		return nil, err
	}
	portKey := pick.If(version == Elasticsearch60, "transport.tcp.port=", "transport.port=")
	argv := append(append(java, javaFlags...), "-Djava.io.tmpdir="+box.dir,
		"-Dlog4j2.disable.jmx=true", "SearchNode", "path.home="+box.dir, "cluster.name=test", "node.name=node",
		"discovery.type=single-node", "network.host=127.0.0.1", fmt.Sprint("http.port=", httpPort), fmt.Sprint(portKey, nodePort),
		"cluster.routing.allocation.disk.threshold_enabled=false")
	if version != Elasticsearch6 && version != Elasticsearch60 { // this breaker counts garbage, which the serial collector leaves for long
		argv = append(argv, "indices.breaker.total.use_real_memory=false")
	}
	s := &Search{Version: version, Addr: fmt.Sprint("127.0.0.1:", httpPort), box: box, node: box.newProcess("search", append(argv, settings...), nil)}
	return s, s.Start(ctx)
}

// Start starts a node that was killed, and waits until all its indices are available.
func (s *Search) Start(ctx context.Context) error {
	if err := s.node.start(); err != nil {
		return err
	}
	return Await(ctx, searchLimit, string(s.Version), func(ctx context.Context) error {
		if err := s.node.alive(); err != nil {
			return err
		}
		shards := pick.If(s.Version == Elasticsearch60, "", "&wait_for_no_initializing_shards=true")
		_, err := s.Call(ctx, "GET", "/_cluster/health?wait_for_status=yellow"+shards, "")
		return err
	})
}

// Kill ends the node with SIGKILL. Its data stays.
func (s *Search) Kill() error { return s.node.kill() }

// Close ends the node and removes its data.
func (s *Search) Close() error { return s.box.close() }

// Call sends a request and returns the answer. A status from 300 on is an error.
func (s *Search) Call(ctx context.Context, method, path, body string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, searchLimit)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, "http://"+s.Addr+path, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := (&http.Transport{DisableKeepAlives: true, DisableCompression: true}).RoundTrip(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= 300 {
		err = fmt.Errorf("%s %s: %s: %s", method, path, response.Status, answer)
	}
	return string(answer), err
}
