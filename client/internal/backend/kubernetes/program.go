package kubernetes

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"

	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
)

// program identifies the binary of a process. The nodes may have different images under one tag, and two versions of weft must
// not work on one run.
type program struct {
	Version string `json:"version"`
	Arch    string `json:"arch"`
	SHA256  string `json:"sha256"`
}

// annotationProgram tells a later master for which program a worker was made.
const annotationProgram = "weft/program"

func thisProgram(version string) (program, error) {
	file, err := os.Open("/proc/self/exe")
	sum := sha256.New()
	if err == nil {
		defer file.Close()
		_, err = io.Copy(sum, file)
	}
	if err != nil {
		return program{}, fmt.Errorf("read the program: %w", err)
	}
	return program{Version: version, Arch: runtime.GOARCH, SHA256: hex.EncodeToString(sum.Sum(nil))}, nil
}

// matches reports whether two programs may work together. For different processors only the versions can be compared.
func (p program) matches(other program) bool {
	return p == other || p.Arch != other.Arch && p.Version == other.Version
}

// String implements fmt.Stringer.
func (p program) String() string {
	return fmt.Sprintf("weft %s (%s, SHA-256 %.12s)", p.Version, p.Arch, p.SHA256)
}

func (p program) encode() []byte {
	text, _ := json.Marshal(p) // strings always encode
	return text
}

// decodeProgram returns the zero value for other text, which matches no program.
func decodeProgram(text []byte) (p program) {
	if json.Unmarshal(text, &p) != nil {
		return program{}
	}
	return p
}

func programOf(worker *api.Pod) program {
	return decodeProgram([]byte(worker.Annotations[annotationProgram]))
}
