package operation

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend/local"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// SecretsFolder returns the folder of stored passwords. It is always on this machine, where file permissions protect it.
func (env *Env) SecretsFolder() string {
	if local.IsOnObjectStore(env.StateDir) {
		return filepath.Join(DefaultStateDir(&env.Config), "secrets")
	}
	return filepath.Join(env.StateDir, "secrets")
}

// IsStoredPassword reports whether a reference is one of StoreSecret, or of a named connection.
func (env *Env) IsStoredPassword(reference string) bool {
	if strings.HasPrefix(env.Config.FileOf(reference), env.SecretsFolder()+"/") {
		return true
	}
	for _, named := range env.Config.Site.Latest().Connections {
		for _, value := range named.Settings() {
			if text, ok := value.(string); ok && slices.Contains(jobfile.ReferencesIn(text), reference) {
				return true
			}
		}
	}
	return false
}

// StoreSecret writes a new file that only the user can read, and returns its path. Its name begins with prefix.
func (env *Env) StoreSecret(prefix, value string) (string, error) {
	file := filepath.Join(env.SecretsFolder(), prefix+strings.ToLower(rand.Text()[:12]))
	if err := cmp.Or(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(value+"\n"), 0o600)); err != nil {
		return "", apierror.From(errcode.New(errcode.Usage, "store the password", err), nil)
	}
	return file, nil
}

// StoredPasswords returns the references of the named connections and of StoreSecret, by their secrets.
func (env *Env) StoredPasswords() map[string]string {
	var references []string
	files, _ := os.ReadDir(env.SecretsFolder()) // without it there are none
	for _, f := range files {
		if f.Type().IsRegular() {
			references = append(references, "file:"+filepath.Join(env.SecretsFolder(), f.Name()))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(env.Config.Site.Latest().Connections)) {
		if text, ok := env.Config.Site.Latest().Connections[name].Settings()["password"].(string); ok && len(jobfile.ReferencesIn(text)) > 0 && !jobfile.IsClear(text) {
			references = append(references, text)
		}
	}
	bySecret, world := make(map[string]string), job.ProcessEnvironment().WithStoredSecrets(env.SecretsFolder())
	world.Getenv = env.Config.Getenv
	for _, reference := range references {
		config, _ := json.Marshal([]string{reference}) // a text has no error
		open, _, _ := (&job.Spec{Writer: job.Side{Config: config}, Secrets: []string{"/writer/0"}}).Resolve(world)
		var secret []string
		if open == nil || json.Unmarshal(open.Writer.Config, &secret) != nil || secret[0] == "" {
			continue
		}
		if path, isFile := strings.CutPrefix(reference, "file:"); isFile {
			reference = "file:" + jobtext.Literal(path)
		}
		bySecret[secret[0]] = reference
	}
	return bySecret
}
