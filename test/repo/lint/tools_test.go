//go:build long

package lint

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
)

const (
	golangciLint = "github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0"
	actionlint   = "actionlint=1.7.12"
	onlyVet      = "--config=test/repo/lint/othertags.yml"
)

func installed(t *testing.T, install func(context.Context, string) (string, error), spec string) string {
	t.Helper()
	program, err := install(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// check runs a tool in the root of the module.
func check(t *testing.T, environ []string, argv ...string) {
	t.Helper()
	defer testenv.Preparing()()
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	cmd.Dir = root
	cmd.Env = append(cmd.Environ(), environ...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", strings.Join(argv, " "), err, out)
	}
}

// ownLintCache returns the variable that gives golangci-lint a cache in this checkout. A cached finding has the path of the
// checkout in which it was made. With a shared cache, golangci-lint would look for nolint comments in the files of that other
// checkout, and fail once it is gone.
func ownLintCache(t *testing.T) []string {
	t.Helper()
	dir, err := filepath.Abs(filepath.Join(root, "bin", "lint-cache"))
	if err != nil {
		t.Fatal(err)
	}
	return []string{"GOLANGCI_LINT_CACHE=" + dir}
}

// The tag long covers most files. Further calls check those that need other tags, or none.
func TestGolangciLint(t *testing.T) {
	program, cache := installed(t, cluster.GoProgram, golangciLint), ownLintCache(t)
	check(t, cache, program, "run", "--build-tags=long", "./...")
	check(t, cache, program, "run", onlyVet, "--build-tags=faultpoints", "./internal/fsys/faultpoint")
	check(t, cache, program, "run", onlyVet, "--build-tags=profile", "--tests=false", "./client/cli")
	withoutTags := []string{program, "run", onlyVet}
	for _, f := range parsed(t) {
		if bytes.HasPrefix(f.Source, []byte("//go:build !long\n")) {
			withoutTags = append(withoutTags, "./"+f.Dir)
		}
	}
	check(t, cache, withoutTags...)
}

// Only the packages with files for macOS are vetted again. The others have the same source as on Linux.
func TestBuildForMacOS(t *testing.T) {
	macOS := []string{"GOOS=darwin", "GOARCH=arm64", "CGO_ENABLED=0"}
	check(t, macOS, "go", "build", "-o", os.DevNull, "./cmd/weft")
	vet := []string{installed(t, cluster.GoProgram, golangciLint), "run", "--tests=false", onlyVet}
	for _, f := range parsed(t) {
		if strings.HasSuffix(f.Path, "_linux.go") {
			vet = append(vet, "./"+f.Dir)
		}
	}
	check(t, append(macOS, ownLintCache(t)...), vet...)
}

func TestWorkflowsPassActionlint(t *testing.T) {
	check(t, nil, installed(t, cluster.CondaProgram, actionlint))
}

// MkDocs fails on a broken link or anchor, and on a page that is missing in the navigation.
func TestSiteBuildsStrictly(t *testing.T) {
	python, err := cluster.Python(t.Context(), filepath.Join(root, "scripts/site/requirements.txt"))
	if err != nil {
		t.Fatal(err)
	}
	site := t.TempDir()
	check(t, nil, python, "-m", "mkdocs", "build", "--config-file", "scripts/site/mkdocs.yml", "--site-dir", site)
	index, err := os.ReadFile(filepath.Join(site, "search", "search_index.json"))
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range []string{"docs/guide/07-sync.html", "docs/systems/hive.html", "docs/reference/settings.html"} {
		if !bytes.Contains(index, []byte(page)) {
			t.Errorf("the search does not know %s", page)
		}
	}
}

// A shell script stands for the binary.
func TestPipInstallsTheWheel(t *testing.T) {
	dir := t.TempDir()
	binary := filepath.Join(dir, "program")
	if err := os.WriteFile(binary, []byte("#!/bin/sh\necho installed\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	check(t, nil, "python3", "scripts/binary_wheel.py", "1.2.3", "linux/"+runtime.GOARCH, binary, "README.md", dir)
	check(t, nil, "python3", "-m", "venv", dir)
	check(t, nil, filepath.Join(dir, "bin", "pip"), "install", "--no-index", "--find-links", dir, "weft==1.2.3")
	if out, err := exec.Command(filepath.Join(dir, "bin", "weft")).Output(); err != nil || string(out) != "installed\n" {
		t.Errorf("the installed program printed %q: %v", out, err)
	}
}
