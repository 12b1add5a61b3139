package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

const (
	chdbPackage           = "chdb-core==26.11.1\n"
	oldClickHousePackages = "clickhouse-server=18.16.1* clickhouse-client=18.16.1*"
)

//go:embed clickhouse.py
var chdbFront string

const oldClickHouseConfig = `<yandex>
<logger><console>1</console><level>warning</level></logger>
<listen_host>127.0.0.1</listen_host><http_port>%d</http_port><tcp_port>%d</tcp_port>
<path>%s/</path><timezone>%s</timezone><mark_cache_size>67108864</mark_cache_size>
<profiles><default/><reader><readonly>1</readonly></reader></profiles><quotas><default/></quotas>
<users_config>config.xml</users_config>
<users>
<default><password/><profile>default</profile>%[5]s</default>
<reader><password>right</password><profile>reader</profile>%[5]s</reader>
</users>
</yandex>`

// ClickHouse is a private server on loopback. Its user "default" has no password.
type ClickHouse struct {
	// Addr is host:port of the HTTP interface.
	Addr string
	// Client is the command line of clickhouse-client. Only the old server has one.
	Client []string
	box    *sandbox
}

// StartClickHouse starts the current engine in a time zone. It is chdb behind the HTTP front clickhouse.py.
func StartClickHouse(ctx context.Context, zone string) (*ClickHouse, error) {
	python, err := pythonWith(ctx, []byte(chdbPackage))
	if err != nil {
		return nil, err
	}
	return startClickHouse(ctx, zone, func(c *ClickHouse, port int) ([]string, error) {
		front := c.box.path("front.py")
		return []string{python, front, c.box.path("data"), fmt.Sprint(port)}, os.WriteFile(front, []byte(chdbFront), 0o644)
	})
}

// StartOldClickHouse starts Debian's server 18.16 in a time zone. It also has the read-only user "reader" with the password "right".
func StartOldClickHouse(ctx context.Context, zone string) (*ClickHouse, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	root, err := cachedFolder(ctx, cache, "clickhouse-"+shortHash(oldClickHousePackages), installLimit, func(ctx context.Context, dir string) error {
		return unpackPackages(ctx, dir, strings.Fields(oldClickHousePackages)...)
	})
	if err != nil {
		return nil, err
	}
	libraries := fmt.Sprintf("LD_LIBRARY_PATH=%[1]s/usr/lib/x86_64-linux-gnu:%[1]s/lib/x86_64-linux-gnu:%[1]s/usr/lib", root)
	return startClickHouse(ctx, zone, func(c *ClickHouse, port int) ([]string, error) {
		nativePort, err := c.box.ports.take()
		if err != nil {
			return nil, err
		}
		c.Client = []string{"/usr/bin/env", libraries, root + "/usr/bin/clickhouse-client", "--host", "127.0.0.1", "--port", fmt.Sprint(nativePort)}
		const everyUser = "<networks><ip>127.0.0.1</ip></networks><quota>default</quota>"
		file, config := c.box.path("config.xml"), fmt.Appendf(nil, oldClickHouseConfig, port, nativePort, c.box.path("data"), zone, everyUser)
		return []string{"/usr/bin/env", libraries, root + "/usr/sbin/clickhouse-server", "--config-file=" + file}, os.WriteFile(file, config, 0o644)
	})
}

func startClickHouse(ctx context.Context, zone string, prepare func(c *ClickHouse, port int) (argv []string, _ error)) (_ *ClickHouse, err error) {
	box, err := newSandbox("clickhouse")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("start ClickHouse: %w", err), box.close())
		}
	}()
	port, err := box.ports.take()
	if err = errors.Join(err, box.mkdirs("log", "data")); err != nil {
		return nil, err
	}
	c := &ClickHouse{Addr: fmt.Sprintf("127.0.0.1:%d", port), box: box}
	argv, err := prepare(c, port)
	if err != nil {
		return nil, err
	}
	p := box.newProcess("clickhouse", argv, []string{"TZ=" + zone, "HOME=" + box.dir, "TMPDIR=" + box.dir})
	if err := p.start(); err != nil {
		return nil, err
	}
	return c, Await(ctx, readyLimit, "ClickHouse", func(ctx context.Context) error {
		_, err := c.Query(ctx, "default", "SELECT 1")
		return errors.Join(p.alive(), err)
	})
}

// Query runs a statement. It returns the rows as TabSeparated, without the last line break.
func (c *ClickHouse) Query(ctx context.Context, database, statement string) (string, error) {
	address := "http://" + c.Addr + "/?wait_end_of_query=1&database=" + url.QueryEscape(database)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, strings.NewReader(statement))
	if err != nil {
		return "", err
	}
	request.Close = true
	response, err := loopback.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%.200s: %s", statement, text)
	}
	return strings.TrimSuffix(string(text), "\n"), err
}

// Close ends the server.
func (c *ClickHouse) Close() error { return c.box.close() }
