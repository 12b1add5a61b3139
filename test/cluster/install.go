package cluster

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// installLimit bounds the installation of Debian packages.
const installLimit = 15 * time.Minute

// tool is a program and the Debian package that contains it.
type tool struct {
	program string // name or glob of absolute paths
	pkg     string
}

// find returns the path of the program, or "" when the machine has none.
func (t tool) find() string {
	if filepath.IsAbs(t.program) {
		found, err := filepath.Glob(t.program)
		if err != nil || len(found) == 0 {
			return ""
		}
		return found[0]
	}
	for _, name := range []string{t.program, "/usr/sbin/" + t.program} { // sbin is not in everybody's PATH
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

// Install makes sure that the machine has a program of a Debian package.
func Install(ctx context.Context, program, pkg string) error {
	cache, err := testenv.CacheDir()
	if err != nil {
		return err
	}
	return install(ctx, cache, tool{program: program, pkg: pkg})
}

// install installs missing tools with apt-get. Without root it returns an error that shows the command. It waits for
// the installations of other tests first, because apt-get unpacks a program long before that program works.
func install(ctx context.Context, cache string, tools ...tool) error {
	if err := testenv.RefuseWithGoAlone("packages of Debian"); err != nil {
		return err
	}
	defer testenv.Preparing()()
	l, err := lock(ctx, filepath.Join(cache, "install.lock"), 2*installLimit)
	if err != nil {
		return err
	}
	defer l.Close()
	pkgs := missingPackages(tools)
	if len(pkgs) == 0 {
		return nil
	}
	advice := "apt-get install --no-install-recommends " + strings.Join(pkgs, " ")
	if os.Geteuid() != 0 {
		return fmt.Errorf("test servers need programs that this machine lacks: as root, type: %s", advice)
	}
	ctx, cancel := context.WithTimeout(ctx, installLimit)
	defer cancel()
	env := append(os.Environ(), "DEBIAN_FRONTEND=noninteractive")
	argv := append([]string{"apt-get", "install", "-y", "-q", "--no-install-recommends", "-o", "DPkg::Lock::Timeout=300"}, pkgs...)
	err = retryDownload(ctx, func(ctx context.Context) error {
		_, err := commandOutput(ctx, "/", env, "apt-get", "update", "-q")
		if err == nil {
			_, err = commandOutput(ctx, "/", env, argv...)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("install %s (by hand: %s): %w", strings.Join(pkgs, " "), advice, err)
	}
	if left := missingPackages(tools); len(left) > 0 {
		return fmt.Errorf("install %s: apt-get reports success but their programs are not there", strings.Join(left, " "))
	}
	return nil
}

// missingPackages returns the packages of the tools that were not found, each once.
func missingPackages(tools []tool) []string {
	var pkgs []string
	seen := map[string]bool{}
	for _, t := range tools {
		if t.find() == "" && !seen[t.pkg] {
			seen[t.pkg] = true
			pkgs = append(pkgs, t.pkg)
		}
	}
	return pkgs
}
