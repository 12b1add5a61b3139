package backend

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// allowMounted lets the plugins of a resolved job read the Secrets of Kubernetes that it names. A pod has them as files.
// Any other process asks Config.FetchSecret, once for each.
func (s *Session) allowMounted(open *job.Spec) {
	if open == nil || len(open.MountedSecrets()) == 0 {
		return
	}
	var fetched sync.Map
	open.ReadMounted = func(m job.MountedSecret) (string, error) {
		data, err := os.ReadFile(filepath.Join(job.MountedSecretsDir, m.Name, m.Key))
		if errors.Is(err, fs.ErrNotExist) && s.FetchSecret != nil {
			fetch, _ := fetched.LoadOrStore(m, sync.OnceValues(func() ([]byte, error) { return s.FetchSecret(s, m) }))
			data, err = fetch.(func() ([]byte, error))()
		}
		if err != nil {
			return "", &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: fmt.Errorf("read %v: %w", m, err),
				Hint: "the pods of weft submit --cluster kubernetes have this Secret; any other command needs the privilege to get it"}
		}
		value, err := job.MountedValue(m, data)
		if err == nil {
			s.hide([]string{value})
		}
		return value, err
	}
}
