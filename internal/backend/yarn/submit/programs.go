package submit

import (
	"debug/buildinfo"
	"debug/elf"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"

	"github.com/weft-hadoop/weft/internal/engine/job"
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
// file of this process.
func FindPrograms(self string, site job.Programs) (map[string]string, error) {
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
		if err := p.check(file); err != nil {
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
// this process. The processes of a run must understand each other.
func (p processor) check(file string) error {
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
	if own, ok := debug.ReadBuildInfo(); ok && sourceOf(theirs) != sourceOf(own) {
		return fmt.Errorf("%s is %s, and this program is %s; take both from one release", file, sourceOf(theirs), sourceOf(own))
	}
	return nil
}

// sourceOf names the source code of a program. The version of a module contains its commit.
func sourceOf(b *debug.BuildInfo) string { return b.Main.Path + " " + b.Main.Version }
