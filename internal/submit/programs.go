package submit

import (
	"bytes"
	"debug/buildinfo"
	"debug/elf"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"

	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
)

// processor is an architecture of nodes.
type processor struct {
	arch    string // as Go and the site key call it
	machine string // as uname -m calls it
	header  elf.Machine
	setting string // the value of the site key
}

// noProgram is the value of a site key that leaves an architecture out.
const noProgram = "none"

// FindPrograms returns the files of weft that the nodes get, by the output of uname -m. self is the
// program for this machine.
func FindPrograms(self string, site siteconf.Programs) (map[string]string, error) {
	programs, isKnown := map[string]string{}, false
	for _, p := range []processor{{"amd64", "x86_64", elf.EM_X86_64, site.AMD64}, {"arm64", "aarch64", elf.EM_AARCH64, site.ARM64}} {
		isOwn, file := runtime.GOOS == "linux" && runtime.GOARCH == p.arch, p.setting
		isKnown = isKnown || isOwn
		switch {
		case file == noProgram:
			continue
		case file == "" && isOwn:
			programs[p.machine] = self
			continue
		case file == "":
			file = filepath.Join(filepath.Dir(self), "weft-linux-"+p.arch)
			if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
				continue
			}
		}
		if err := p.check(file, self); err != nil {
			return nil, fmt.Errorf("the program for %s nodes (programs.%s): %w", p.arch, p.arch, err)
		}
		programs[p.machine] = file
	}
	if runtime.GOOS == "linux" && !isKnown { // ppc64le and s390x are also the names of uname
		programs[runtime.GOARCH] = self
	}
	if len(programs) == 0 {
		return nil, errors.New("there is no program for the nodes: set programs.amd64 or programs.arm64 to a weft for Linux")
	}
	return programs, nil
}

// check refuses a file that these nodes cannot start, or that was built from other source code than
// self. The processes of a run must understand each other.
func (p processor) check(file, self string) error {
	executable, err := elf.Open(file)
	if err != nil {
		return fmt.Errorf("%s is not a program for Linux: %w", file, err)
	}
	defer executable.Close()
	if executable.Machine != p.header {
		return fmt.Errorf("%s is built for the processor %v; take weft-linux-%s", file, executable.Machine, p.arch)
	}
	theirs, err := buildinfo.ReadFile(file)
	if err != nil {
		return err
	}
	own, ok := debug.ReadBuildInfo()
	if named, err := buildinfo.ReadFile(self); err == nil {
		own, ok = named, true
	}
	if ok && sourceOf(theirs) != sourceOf(own) {
		return fmt.Errorf("%s is %s, and this program is %s; take both from one release", file, sourceOf(theirs), sourceOf(own))
	}
	return nil
}

// sourceOf names the source code of a program. The version of a module contains its commit.
func sourceOf(b *debug.BuildInfo) string { return b.Main.Path + " " + b.Main.Version }

const weftModule = "github.com/weft-hadoop/weft"

// CheckProgram refuses a file that cannot be the ApplicationMaster of this process's runs. A Go program that
// only uses the package client would do its own work again on each node.
func CheckProgram(file string) error {
	executable, err := elf.Open(file)
	if err != nil {
		return fmt.Errorf("%s is not a program for Linux: %w", file, err)
	}
	defer executable.Close()
	if functions := executable.Section(".gopclntab"); functions != nil { // a stripped program has it, too
		names, err := functions.Data()
		if err != nil {
			return err
		}
		if !bytes.Contains(names, []byte(weftModule+"/client/cli.")) {
			return fmt.Errorf("%s is not weft: it does not call cli.Main", file)
		}
	}
	if self, _ := os.Executable(); self == file { // if that is unknown, compare the versions
		return nil
	}
	theirs, err := buildinfo.ReadFile(file)
	if err != nil {
		return err
	}
	if own, ok := debug.ReadBuildInfo(); ok && weftVersion(own) != "" && weftVersion(theirs) != "" && weftVersion(own) != weftVersion(theirs) {
		return fmt.Errorf("%s has weft %s, and this program has weft %s; build both from one version", file, weftVersion(theirs), weftVersion(own))
	}
	return nil
}

// weftVersion returns the version of weft in a program; "" if the build has not recorded it.
func weftVersion(b *debug.BuildInfo) string {
	for _, m := range append([]*debug.Module{&b.Main}, b.Deps...) {
		if m.Path == weftModule && m.Replace == nil && m.Version != "(devel)" {
			return m.Version
		}
	}
	return ""
}
