package monitor

import (
	"context"
	"encoding/base64"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// MetricsType is the content type of the text format of Prometheus.
const MetricsType = "text/plain; version=0.0.4; charset=utf-8"

// newGateway returns the receiver for the group of one job.
func newGateway(ctx context.Context, s job.Metrics, name string, log *slog.Logger) *receiver {
	header := http.Header{"Content-Type": {MetricsType}}
	if s.Username != "" {
		header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(s.Username+":"+s.Password)))
	}
	group := "/metrics/job/weft/" + jobLabel + "@base64/" + base64.RawURLEncoding.EncodeToString([]byte(validText(name)))
	return newReceiver(ctx, destination{subject: "metrics", url: strings.TrimRight(s.Pushgateway, "/") + group, header: header, keepsNewest: true}, log)
}

// publish pushes the figures and writes them to the text files. The times of successes are replaced only by known ones:
// they have a file of their own, and POST keeps the families that it lacks. A success replaces the whole group.
func (m *Monitor) publish(f *figures) {
	if m.o.Endpoint != nil && job.State(f.State).Final() {
		m.o.Endpoint.last.Store(f)
	}
	run, successes := f.ofRun(), f.ofSuccesses()
	if m.gateway != nil {
		method := http.MethodPost
		if f.State == string(job.StateSucceeded) {
			method = http.MethodPut
		}
		m.gateway.send(method, append(run, successes...))
	}
	dir := m.o.Settings.Metrics.TextfileDir
	if dir == "" {
		return
	}
	err := replaceFile(dir, "weft-run-"+job.ID(f.job)+".prom", run)
	if err == nil && len(successes) > 0 {
		err = replaceFile(dir, "weft-success-"+job.ID(f.job)+".prom", successes)
	}
	if err != nil {
		m.o.Log.Warn("the metrics were not written to "+dir, "subject", "metrics", "err", errors.Unwrap(err),
			"hint", "metrics.textfileDir must be a folder in which this user may write")
	}
}

// replaceFile writes a file atomically, for everybody to read. node_exporter ignores the temporary name.
func replaceFile(dir, name string, data []byte) error {
	file, err := os.CreateTemp(dir, "."+name+".*.tmp")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	if _, err = file.Write(data); err == nil {
		err = file.Chmod(0o644)
	}
	if closeErr := file.Close(); err == nil {
		err = closeErr
	}
	if err != nil {
		return err
	}
	return os.Rename(file.Name(), filepath.Join(dir, name))
}

// serve answers GET /metrics on the first free port of metrics.listen.
func (m *Monitor) serve() {
	address := m.o.Settings.Metrics.Listen
	if address == "" || m.o.Endpoint != nil && m.o.Endpoint.server != nil {
		return
	}
	listener, err := listen(address)
	if err != nil {
		m.o.Log.Warn("the metrics are not served at "+address, "subject", "metrics", "err", err,
			"hint", "each active run needs a port of its own: give a range such as 9464-9479")
		return
	}
	m.o.Log.Info("serving metrics", "url", "http://"+listener.Addr().String()+"/metrics")
	mux := http.NewServeMux()
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, _ *http.Request) {
		f := m.served()
		w.Header().Set("Content-Type", MetricsType)
		_, _ = w.Write(append(f.ofRun(), f.ofSuccesses()...)) // fails only if the scraper is gone
	})
	const timeout = 30 * time.Second
	m.server = &http.Server{Handler: mux, ReadTimeout: timeout, WriteTimeout: timeout, MaxHeaderBytes: 16 << 10}
	go m.server.Serve(listener) // until End or the Endpoint closes it
	if m.o.Endpoint != nil {
		m.o.Endpoint.server, m.server = m.server, nil
	}
}

func listen(address string) (listener net.Listener, err error) {
	host, ports, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	first, last, err := job.ParsePorts(ports)
	if err != nil {
		return nil, err
	}
	for port := first; port <= last && listener == nil; port++ {
		listener, err = net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	}
	return listener, err
}
