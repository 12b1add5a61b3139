package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// isolatedRoot is the variable that gives the unpacked packages to a process in the namespaces.
const isolatedRoot = "WEFT_TEST_ISOLATED"

// sitePackages are the servers of a site with Kerberos. They are unpacked, not installed.
var sitePackages = []string{"samba-ad-dc", "samba-ad-provision", "sssd-kcm", "heimdal-kcm", "dnsmasq-base"}

// RunIsolated runs the tests of a package as on a machine of their own, and returns their exit code. Call it in TestMain.
//
// It starts the test program again in new namespaces. There the only network is loopback, the resolver is 127.0.0.1, all
// keyrings are empty, and sitePackages seem to be installed. Nothing can be downloaded there, so hadoops names the
// clusters that the tests will start.
func RunIsolated(run func() int, hadoops ...HadoopOptions) int {
	root := os.Getenv(isolatedRoot)
	var err error
	if root == "" {
		err = restartIsolated(hadoops)
	} else if err = furnish(root); err == nil {
		return run()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "run tests in namespaces:", err)
		return 1
	}
	return 0
}

func restartIsolated(hadoops []HadoopOptions) error {
	ctx := context.Background()
	cache, err := testenv.CacheDir()
	if err != nil {
		return err
	}
	if err := installKDC(ctx); err != nil {
		return err
	}
	for _, opts := range hadoops {
		if _, err := kitFor(ctx, cache, opts); err != nil {
			return err
		}
	}
	root, err := cachedFolder(ctx, cache, "kerberos-site-"+shortHash(strings.Join(sitePackages, " ")), installLimit, unpackSitePackages)
	if err != nil {
		return err
	}
	runtime.LockOSThread() // the child inherits the session keyring of this thread
	if _, err := unix.KeyctlInt(unix.KEYCTL_JOIN_SESSION_KEYRING, 0, 0, 0, 0); err != nil {
		return fmt.Errorf("make a session keyring: %w", err)
	}
	cmd := exec.Command(os.Args[0], os.Args[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), isolatedRoot+"="+root), os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  unix.CLONE_NEWUSER | unix.CLONE_NEWNS | unix.CLONE_NEWNET | unix.CLONE_NEWUTS,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
		Pdeathsig:   syscall.SIGKILL,
	}
	return cmd.Run()
}

func unpackSitePackages(ctx context.Context, dir string) error {
	return errors.Join(unpackPackages(ctx, dir, sitePackages...), os.WriteFile(filepath.Join(dir, "resolv.conf"), []byte("nameserver 127.0.0.1\n"), 0o644))
}

// unpackPackages unpacks Debian packages, and those of their dependencies that the machine lacks.
func unpackPackages(ctx context.Context, dir string, packages ...string) error {
	apt := filepath.Join(dir, "apt")
	for _, d := range []string{"lists/partial", "archives/partial"} {
		if err := os.MkdirAll(filepath.Join(apt, d), 0o755); err != nil {
			return err
		}
	}
	get := []string{"apt-get", "-q", "-y", "-o", "Dir::State::lists=" + apt + "/lists", "-o", "Dir::Cache=" + apt,
		"-o", "Dir::Cache::archives=" + apt + "/archives", "-o", "APT::Sandbox::User=root", "-o", "Debug::NoLocking=true"}
	err := retryDownload(ctx, func(ctx context.Context) error {
		_, err := commandOutput(ctx, dir, os.Environ(), append(get, "update")...)
		if err == nil {
			_, err = commandOutput(ctx, dir, os.Environ(), append(append(get, "install", "--download-only", "--reinstall", "--no-install-recommends"), packages...)...)
		}
		return err
	})
	if err != nil {
		return err
	}
	_, err = commandOutput(ctx, dir, os.Environ(), "/bin/sh", "-ec", `for deb in apt/archives/*.deb; do dpkg -x "$deb" .; done; rm -r apt`)
	return err
}

// furnish sets up the namespaces from within. Their mounts do not reach the machine, because another user namespace owns them.
func furnish(root string) error {
	err := errors.Join(
		unix.Mount(filepath.Join(root, "resolv.conf"), "/etc/resolv.conf", "", unix.MS_BIND, ""),
		unix.Mount("overlay", "/usr", "overlay", 0, "lowerdir="+root+"/usr:/usr"),
		unix.Mount("tmpfs", "/run", "tmpfs", 0, ""),
		unix.Mount("tmpfs", "/var/lib", "tmpfs", 0, ""),
		unix.Mount("tmpfs", "/var/log", "tmpfs", 0, ""),
		unix.Sethostname([]byte("localhost")))
	if err != nil {
		return fmt.Errorf("mount: %w", err)
	}
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	loopback, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	loopback.SetUint16(unix.IFF_UP)
	return unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, loopback)
}

var errNotIsolated = errors.New("this server runs only under RunIsolated")

// SiteServer is a small server of a site with Kerberos. It runs only under RunIsolated. The caller must call Close.
type SiteServer struct{ box *sandbox }

// StartDNS starts dnsmasq as the resolver. records are its options, such as --srv-host=NAME,HOST,PORT. It knows no other names.
func StartDNS(ctx context.Context, records ...string) (*SiteServer, error) {
	return startSiteServer(ctx, "tcp", "127.0.0.1:53", append([]string{"/usr/sbin/dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
		"--local=/#/", "--listen-address=127.0.0.1", "--bind-interfaces"}, records...)...)
}

// StartKCM starts the KCM server of "sssd" or "heimdal" on the default socket, without caches.
func StartKCM(ctx context.Context, kind string) (*SiteServer, error) {
	start := map[string]string{
		"sssd":    "mkdir -p /var/lib/sss; mount -t tmpfs tmpfs /var/lib/sss; mkdir /var/lib/sss/db /var/lib/sss/secrets; exec /usr/libexec/sssd/sssd_kcm --uid 0 --gid 0 --logger=stderr",
		"heimdal": "exec /usr/sbin/kcm --config-file=/dev/null",
	}
	return startSiteServer(ctx, "unix", "/run/.heim_org.h5l.kcm-socket", "/bin/sh", "-ec", start[kind])
}

func startSiteServer(ctx context.Context, network, address string, argv ...string) (*SiteServer, error) {
	if os.Getenv(isolatedRoot) == "" {
		return nil, errNotIsolated
	}
	box, err := newSandbox("site")
	if err != nil {
		return nil, err
	}
	server := box.newProcess("server", argv, []string{"PATH=/usr/bin:/bin", "KRB5_CONFIG=/dev/null"})
	if err = errors.Join(box.mkdirs("log"), server.start()); err == nil {
		err = Await(ctx, readyLimit, address, func(ctx context.Context) error {
			if err := server.alive(); err != nil {
				return err
			}
			conn, err := new(net.Dialer).DialContext(ctx, network, address)
			if err != nil {
				return err
			}
			return conn.Close()
		})
	}
	if err != nil {
		return nil, errors.Join(err, box.close())
	}
	return &SiteServer{box}, nil
}

// Close ends the server.
func (s *SiteServer) Close() error { return s.box.close() }
