package submit

import (
	"debug/elf"
	"encoding/binary"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/support/testenv"
)

func TestProgramsOfBothArchitecturesAreFound(t *testing.T) {
	dir := t.TempDir()
	self, other, header := filepath.Join(dir, "weft"), "arm64", elf.EM_AARCH64
	if runtime.GOARCH == other {
		other, header = "amd64", elf.EM_X86_64
	}
	wantFiles := func(site siteconf.Programs, want ...string) {
		t.Helper()
		if got, err := FindPrograms(self, site); err != nil || !slices.Equal(slices.Sorted(maps.Values(got)), want) {
			t.Errorf("%+v: %v, %v; want %v", site, got, err, want)
		}
	}
	wantFiles(siteconf.Programs{}, self)

	content, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		t.Fatal(err)
	}
	const machineOffset = 18
	binary.LittleEndian.PutUint16(content[machineOffset:], uint16(header))
	beside := filepath.Join(dir, "weft-linux-"+other)
	if err := os.WriteFile(beside, content, 0o600); err != nil {
		t.Fatal(err)
	}
	wantFiles(siteconf.Programs{}, self, beside)
	wantFiles(map[string]siteconf.Programs{"arm64": {AMD64: "none"}, "amd64": {ARM64: "none"}}[other], beside)

	goTool, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	for want, site := range map[string]siteconf.Programs{
		"is built for the processor": {AMD64: beside, ARM64: beside},
		"no such file":               {ARM64: dir + "/missing"},
		"take both from one release": map[string]siteconf.Programs{"arm64": {AMD64: goTool}, "amd64": {ARM64: goTool}}[other],
		"no program for the nodes":   {AMD64: "none", ARM64: "none"},
	} {
		if _, err := FindPrograms(self, site); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v; want %q", site, err, want)
		}
	}
}

func TestEachNodeStartsTheProgramOfItsProcessor(t *testing.T) {
	testenv.Need(t, "bash")
	opener := fsys.NewOpener("file:///", map[string]fsys.Connect{"file": local.Connect})
	place, err := UploadPrograms(t.Context(), opener, t.TempDir(), map[string]string{
		"x86_64": program(t, "#!/bin/sh\necho amd \"$@\""), "aarch64": program(t, "#!/bin/sh\necho arm \"$@\"")}, "a")
	if err != nil {
		t.Fatal(err)
	}
	for machine, want := range map[string]string{"x86_64": "amd am", "aarch64": "arm am", "s390x": "this node has the processor s390x"} {
		tools := t.TempDir()
		start := exec.Command("/bin/bash", "-c", "exec ./weft am")
		start.Dir, start.Env = filepath.Dir(place.Name), []string{"PATH=" + tools}
		err := os.WriteFile(tools+"/uname", []byte("#!/bin/sh\necho "+machine), 0o700)
		got, failed := start.CombinedOutput()
		if err != nil || !strings.HasPrefix(string(got), want) || (failed != nil) != (machine == "s390x") {
			t.Errorf("%s: %q, %v", machine, got, errors.Join(err, failed))
		}
	}
}
