package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"sort"
	"strconv"
	"strings"
)

// The PostgreSQL server, and the client that benchmarks compare with. WEFT_POSTGRES names the program
// postgres of another version.
var (
	postgresServer = tool{cmp.Or(os.Getenv("WEFT_POSTGRES"), "/usr/lib/postgresql/*/bin/postgres"), "postgresql"}
	postgresClient = tool{"psql", "postgresql-client"}
)

// account is the OS user of a server. The zero value is the current user.
type account struct {
	uid, gid int
	switched bool
}

// postgresUser returns the user postgres if the tests run as root, and otherwise the current user.
func postgresUser() (account, error) {
	if os.Geteuid() != 0 {
		return account{}, nil
	}
	u, err := user.Lookup("postgres")
	if err != nil {
		return account{}, fmt.Errorf("the server refuses to run as root: %w", err)
	}
	uid, err1 := strconv.Atoi(u.Uid)
	gid, err2 := strconv.Atoi(u.Gid)
	return account{uid: uid, gid: gid, switched: true}, errors.Join(err1, err2)
}

// command returns a command line that runs argv as the account. setpriv calls exec, so the process id stays the same.
func (a account) command(argv ...string) []string {
	if !a.switched {
		return argv
	}
	return append([]string{"setpriv", "--reuid=" + strconv.Itoa(a.uid), "--regid=" + strconv.Itoa(a.gid), "--clear-groups"}, argv...)
}

// chown makes the account the owner of the paths, recursively.
func (a account) chown(paths ...string) error {
	if !a.switched {
		return nil
	}
	for _, root := range paths {
		err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			return os.Lchown(path, a.uid, a.gid)
		})
		if err != nil {
			return fmt.Errorf("give %s to the server's user: %w", root, err)
		}
	}
	return nil
}

// postgresSettings turn off the protection against power loss, to save time. Committed data is in the kernel's page
// cache and survives SIGKILL.
func postgresSettings(dir string, port int) props {
	quoted := func(s string) string { return "'" + s + "'" }
	return props{
		"listen_addresses": quoted("127.0.0.1"), "port": strconv.Itoa(port), "unix_socket_directories": quoted(dir + "/sock"),
		"fsync": "off", "full_page_writes": "off", "wal_level": "minimal", "max_wal_senders": "0",
		"shared_buffers": "128MB", "max_connections": "60", "max_wal_size": "512MB", "autovacuum": "off",
		"timezone": quoted("UTC"), "log_timezone": quoted("UTC"), "dynamic_shared_memory_type": "mmap",
		"ssl": "on", "ssl_cert_file": quoted(dir + "/server.pem"), "ssl_key_file": quoted(dir + "/server.key"),
	}
}

// lines writes the properties as name = value.
func (p props) lines() string {
	names := make([]string, 0, len(p))
	for name := range p {
		names = append(names, name)
	}
	sort.Strings(names)
	var b strings.Builder
	for _, name := range names {
		fmt.Fprintf(&b, "%s = %s\n", name, p[name])
	}
	return b.String()
}

// postgresTemplate returns an initialised data folder for the version of a server; copying it takes 0.1 s, making it 2 to 3 s.
func postgresTemplate(ctx context.Context, cache, server, login string) (string, error) {
	version, err := commandOutput(ctx, "/", os.Environ(), server, "--version")
	if err != nil {
		return "", err
	}
	who, err := postgresUser()
	if err != nil {
		return "", err
	}
	return cachedFolder(ctx, cache, "postgresql-"+shortHash(version), prepareLimit, func(ctx context.Context, dir string) error {
		// The server's user may have no access to the cache, so the folder is created elsewhere and copied.
		work, err := os.MkdirTemp("", "weft-initdb-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(work)
		secret, data := filepath.Join(work, "secret"), filepath.Join(work, "data")
		if err := errors.Join(os.WriteFile(secret, []byte(DatabasePassword+"\n"), 0o600), who.chown(work)); err != nil {
			return err
		}
		argv := who.command(filepath.Join(filepath.Dir(server), "initdb"), "-D", data, "-U", DatabaseUser, "--pwfile="+secret,
			"--auth-local=trust", "--auth-host="+login, "-E", "UTF8", "--locale=C.UTF-8", "-N")
		if _, err := commandOutput(ctx, "/", os.Environ(), argv...); err != nil {
			return err
		}
		return copyTree(data, dir)
	})
}

// installPostgres installs a build of conda-forge into a sandbox, and returns its program. The server's user may have no access
// to the cache, and this build cannot be moved. micromamba keeps the download.
func installPostgres(ctx context.Context, box *sandbox, version string) (string, error) {
	if err := refuseInShort("PostgreSQL " + version); err != nil {
		return "", err
	}
	err := retryDownload(ctx, func(ctx context.Context) error {
		_, err := commandOutput(ctx, box.dir, os.Environ(), "micromamba", "create", "-y", "-q", "-p", box.path("server"), "-c", "conda-forge", "postgresql="+version)
		return err
	})
	return box.path("server", "bin", "postgres"), errors.Join(err, os.Chmod(box.dir, 0o755))
}
