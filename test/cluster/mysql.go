package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// ErrNoMySQL means that MySQL is not available on this machine. Tests log the cause and use only MariaDB. The download
// is not retried for an hour.
var ErrNoMySQL = errors.New("mysql cannot be had")

// downloadRetryPause is the time before a failed download is retried.
const downloadRetryPause = time.Hour

// sidSuite is the only Debian suite with MySQL. Its version changes, so tests must not depend on it.
const sidSuite = "sid"

// StartMySQL starts a private MySQL from Debian unstable (9.7 at the time of writing), with the settings of
// StartMariaDB. The packages are unpacked in the cache, not installed. They use their own loader and C library, because
// those of the system are too old. The first start on a machine takes a minute. The error is ErrNoMySQL if the packages
// are not available.
func StartMySQL(ctx context.Context, opts DatabaseOptions) (*Database, error) {
	cache, err := cacheDir()
	if err != nil {
		return nil, err
	}
	root, err := mysqlRoot(ctx, cache)
	if err != nil {
		return nil, fmt.Errorf("start mysql: %w: %w", ErrNoMySQL, err)
	}
	server := mysqlServer{root: root}
	template, err := server.template(ctx)
	if err != nil {
		return nil, fmt.Errorf("start mysql: %w", err)
	}
	d, err := startDatabase(ctx, template, server.argv, server.settings().with(opts.Server))
	if err != nil {
		return nil, fmt.Errorf("start mysql: %w", err)
	}
	return d, nil
}

// mysqlRoot returns the folder with the unpacked packages.
func mysqlRoot(ctx context.Context, cache string) (string, error) {
	mark := filepath.Join(cache, "mysql-"+sidSuite+".failed")
	if st, err := os.Stat(mark); err == nil && time.Since(st.ModTime()) < downloadRetryPause {
		why, err := os.ReadFile(mark)
		return "", errors.Join(fmt.Errorf("download failed at %s (remove %s to try again): %s", st.ModTime().Format(time.TimeOnly), mark, why), err)
	}
	root, err := cachedFolder(ctx, cache, "mysql-"+sidSuite, 2*fetchLimit, downloadMySQL)
	if err != nil && ctx.Err() != nil { // the caller cancelled; the mirror may still work
		return "", err
	}
	if err != nil {
		return "", errors.Join(err, os.WriteFile(mark, []byte(err.Error()), 0o644))
	}
	return root, nil
}

// downloadMySQL fetches the server's packages and unpacks them. apt-get keeps its lists and state in dir.
func downloadMySQL(ctx context.Context, dir string) error {
	source, err := sidSource("/etc/apt")
	if err != nil {
		return err
	}
	apt := filepath.Join(dir, "apt")
	for _, d := range []string{"lists/partial", "archives/partial"} {
		if err := os.MkdirAll(filepath.Join(apt, d), 0o755); err != nil {
			return err
		}
	}
	files := map[string]string{"sources.list": source, "status": ""}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(apt, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	get := []string{"apt-get", "-q", "-o", "Dir::Etc::sourcelist=" + apt + "/sources.list", "-o", "Dir::Etc::sourceparts=-",
		"-o", "Dir::State=" + apt, "-o", "Dir::State::lists=" + apt + "/lists", "-o", "Dir::State::status=" + apt + "/status",
		"-o", "Dir::Cache=" + apt, "-o", "Dir::Cache::archives=" + apt + "/archives",
		"-o", "APT::Sandbox::User=root", "-o", "Acquire::Languages=none", "-o", "Acquire::Retries=2"}
	if _, err := commandOutput(ctx, dir, os.Environ(), append(get, "update")...); err != nil {
		return err
	}
	fetch := append(get, "-o", "APT::Install-Recommends=false", "-o", "Debug::NoLocking=true",
		"install", "-y", "--download-only", "mysql-server-core")
	if _, err := commandOutput(ctx, dir, os.Environ(), fetch...); err != nil {
		return err
	}
	return errors.Join(unpack(ctx, apt, dir), os.RemoveAll(apt))
}

// unpack extracts the downloaded packages into dir, without those that only scripts need.
func unpack(ctx context.Context, apt, dir string) error {
	debs, err := filepath.Glob(filepath.Join(apt, "archives", "*.deb"))
	if err != nil {
		return err
	}
	for _, deb := range debs {
		if name := filepath.Base(deb); strings.Contains(name, "perl") || strings.Contains(name, "gconv") {
			continue
		}
		if _, err := commandOutput(ctx, dir, os.Environ(), "dpkg", "-x", deb, dir); err != nil {
			return err
		}
	}
	if !isFile(filepath.Join(dir, "usr/sbin/mysqld")) {
		return fmt.Errorf("unpack %d packages: no mysqld among them", len(debs))
	}
	return nil
}

var (
	archiveURI = regexp.MustCompile(`(?m)^(?:URIs:|deb(?: \[[^\]]*\])?)[ \t]+(\S+/debian)/?(?:\s|$)`)
	keyring    = "/usr/share/keyrings/debian-archive-keyring.gpg"
)

// sidSource is a sources.list line for unstable at the mirror that the system itself uses.
func sidSource(etc string) (string, error) {
	files := []string{filepath.Join(etc, "sources.list")}
	for _, pattern := range []string{"*.list", "*.sources"} {
		more, err := filepath.Glob(filepath.Join(etc, "sources.list.d", pattern))
		if err != nil {
			return "", err
		}
		files = append(files, more...)
	}
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			continue // one of the two forms is usually missing
		}
		if m := archiveURI.FindSubmatch(text); m != nil {
			return fmt.Sprintf("deb [signed-by=%s] %s %s main\n", keyring, m[1], sidSuite), nil
		}
	}
	return "", fmt.Errorf("find Debian mirror: none in %s", etc)
}

// mysqlServer is an unpacked server.
type mysqlServer struct{ root string }

func (m mysqlServer) argv(conf string) []string {
	lib := m.root + "/usr/lib/x86_64-linux-gnu"
	return []string{lib + "/ld-linux-x86-64.so.2", "--library-path", lib, m.root + "/usr/sbin/mysqld", "--defaults-file=" + conf}
}

func (m mysqlServer) settings() props {
	return props{
		"basedir": m.root + "/usr", "lc-messages-dir": m.root + "/usr/share/mysql",
		"plugin-dir": m.root + "/usr/lib/mysql/plugin", "character-sets-dir": m.root + "/usr/share/mysql/charsets",
		"secure-file-priv": "NULL", "mysqlx": "OFF", "local-infile": "1", "performance_schema": "OFF", "default-time-zone": "+00:00",
		"innodb_buffer_pool_size": "64M", "innodb_redo_log_capacity": "64M", "innodb_flush_log_at_trx_commit": "2",
		"innodb_flush_method": "nosync", "innodb_doublewrite": "OFF", "skip-log-bin": "1",
	}
}

// template returns an initialised data folder, which takes 18 s to create. It is stored with the unpacked packages, so
// each version has its own.
func (m mysqlServer) template(ctx context.Context) (string, error) {
	return cachedFolder(ctx, m.root, "data-template", prepareLimit, func(ctx context.Context, dir string) error {
		work, err := os.MkdirTemp("", "weft-mysql-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(work)
		conf := filepath.Join(work, "my.cnf")
		place := props{"datadir": dir, "tmpdir": work, "user": osUser(), "log-error": work + "/err.log"}
		if err := os.WriteFile(conf, []byte(m.settings().with(place).optionFile()), 0o644); err != nil {
			return err
		}
		if _, err = commandOutput(ctx, work, os.Environ(), append(m.argv(conf), "--initialize-insecure")...); err != nil {
			log, _ := os.ReadFile(work + "/err.log") // may not be there yet
			return fmt.Errorf("%w: %s", err, log)
		}
		return nil
	})
}
