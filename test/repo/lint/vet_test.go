//go:build long

package lint

import (
	"bytes"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// Both sizes of the suite are checked. The tag long only adds files, apart from the packages that have a file with !long.
func TestVetAndStaticcheck(t *testing.T) {
	defer testenv.Preparing()()
	var differing []string
	for _, f := range parsed(t) {
		if bytes.HasPrefix(f.Source, []byte("//go:build !long\n")) {
			differing = append(differing, "./"+f.Dir)
		}
	}
	for _, args := range [][]string{{"vet", "-tags", "long", "./..."}, append([]string{"vet"}, differing...),
		{"vet", "-tags", "faultpoints", "./internal/fsys/faultpoint"}, {"vet", "-tags", "profile", "./client/cli"},
		{"tool", "staticcheck", "-tags", "long", "./..."}, append([]string{"tool", "staticcheck", "-checks", "inherit,-U1000"}, differing...)} {
		cmd := exec.Command("go", args...)
		cmd.Dir = root
		cmd.Env = append(os.Environ(), "GOGC=400") // collecting garbage less often halves the time of staticcheck
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("go %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
}
