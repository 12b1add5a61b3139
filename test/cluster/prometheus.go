package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// prometheusProgram returns a program of Debian's packages. They are unpacked, because an installation starts servers.
func prometheusProgram(ctx context.Context, name string) (string, error) {
	const script = `set -e
mkdir -p apt/lists/partial
cd apt
get() { apt-get -q -o Dir::State::lists="$PWD/lists" -o Dir::Cache="$PWD" -o APT::Sandbox::User=root -o Acquire::Languages=none -o Acquire::Retries=2 "$@"; }
get update
get download prometheus prometheus-pushgateway
if [ -n "$(apt-cache -o Dir::State::lists="$PWD/lists" -o Dir::Cache="$PWD" search --names-only '^promtool$')" ]; then get download promtool; fi
for deb in *.deb; do dpkg -x "$deb" root; done
cp root/usr/bin/promtool root/usr/bin/prometheus-pushgateway ..
cd .. && rm -r apt`
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	dir, err := cachedFolder(ctx, cache, "prometheus-"+shortHash(script), installLimit, func(ctx context.Context, dir string) error {
		_, err := commandOutput(ctx, dir, os.Environ(), "sh", "-c", script)
		return err
	})
	return filepath.Join(dir, name), err
}

// Promtool returns the path of promtool.
func Promtool(ctx context.Context) (string, error) { return prometheusProgram(ctx, "promtool") }

// Pushgateway is a private Pushgateway of Prometheus.
type Pushgateway struct {
	URL string
	box *sandbox
}

// StartPushgateway starts a Pushgateway that keeps its metrics in memory.
func StartPushgateway(ctx context.Context) (_ *Pushgateway, err error) {
	program, err := prometheusProgram(ctx, "prometheus-pushgateway")
	if err != nil {
		return nil, err
	}
	box, err := newSandbox("pushgateway")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("start Pushgateway: %w", err), box.close())
		}
	}()
	port, err := box.ports.take()
	if err = errors.Join(err, box.mkdirs("log")); err != nil {
		return nil, err
	}
	address := fmt.Sprintf("127.0.0.1:%d", port)
	p := box.newProcess("pushgateway", []string{program, "--web.listen-address=" + address, "--persistence.file="}, nil)
	if err := p.start(); err != nil {
		return nil, err
	}
	g := &Pushgateway{URL: "http://" + address, box: box}
	return g, Await(ctx, time.Minute, "Pushgateway", func(ctx context.Context) error {
		return errors.Join(p.alive(), getJSON(ctx, g.URL+"/api/v1/status", new(any)))
	})
}

// Close ends the server.
func (g *Pushgateway) Close() error { return g.box.close() }
