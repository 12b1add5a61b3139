package cluster

import (
	"context"
	"errors"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// CondaProgram returns the program of a package of conda-forge that needs no other package. spec is NAME=VERSION.
func CondaProgram(ctx context.Context, spec string) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	root, err := condaFolder(ctx, cache, spec, "--no-deps")
	name, _, _ := strings.Cut(spec, "=")
	return filepath.Join(root, "bin", name), err
}

// GoProgram returns a program that the Go of this machine has built. spec is PACKAGE@VERSION. A linter needs that, because it
// cannot read the code of a Go that is newer than its own.
func GoProgram(ctx context.Context, spec string) (string, error) {
	pkg, _, _ := strings.Cut(spec, "@")
	name := path.Base(pkg)
	if err := refuseInShort(name); err != nil {
		return "", err
	}
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	dir, err := cachedFolder(ctx, cache, name+"-"+shortHash(spec+runtime.Version()), 3*fetchLimit, func(ctx context.Context, dir string) error {
		return retryDownload(ctx, func(ctx context.Context) error {
			_, err := commandOutput(ctx, dir, append(os.Environ(), "GOBIN="+dir), "go", "install", spec)
			return err
		})
	})
	return filepath.Join(dir, name), err
}

// condaFolder returns a folder of the cache that has a package of conda-forge.
func condaFolder(ctx context.Context, cache, spec string, flags ...string) (string, error) {
	name, _, _ := strings.Cut(spec, "=")
	if err := refuseInShort(name); err != nil {
		return "", err
	}
	dir, err := cachedFolder(ctx, cache, name+"-"+shortHash(spec), 3*fetchLimit, func(ctx context.Context, dir string) error {
		micromamba := tool{program: "micromamba"}.find()
		if micromamba == "" {
			return errors.New("the tests fetch " + name + " with micromamba: put that program into PATH")
		}
		argv := append([]string{micromamba, "create", "-y", "-q", "-p", filepath.Join(dir, "env"), "-c", "conda-forge", spec}, flags...)
		return retryDownload(ctx, func(ctx context.Context) error {
			_, err := commandOutput(ctx, dir, os.Environ(), argv...)
			return err
		})
	})
	return filepath.Join(dir, "env"), err
}
