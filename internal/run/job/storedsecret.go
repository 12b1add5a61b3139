package job

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// storedSecretName matches the random names under which weft stores the secrets that a person has typed.
var storedSecretName = lazyregexp.New(`^([a-z]+-)?[a-z2-7]{12}$`)

// FindStoredSecret returns the file that a reference with this path means. folder has the user's stored secrets. References
// have absolute paths, so after the restore of a backup they name another folder. The random name finds the file in this one.
func FindStoredSecret(path, folder string) string {
	dir, name := filepath.Split(filepath.Clean(path))
	if folder == "" || filepath.Base(dir) != "secrets" || !storedSecretName().MatchString(name) {
		return path
	}
	own := filepath.Join(folder, name)
	if _, err := os.Stat(own); err != nil {
		return path
	}
	if filepath.Base(filepath.Dir(filepath.Clean(dir))) == ".weft" { // the old home folder may still be there, with an old password
		return own
	}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return own
	}
	return path
}

// WithStoredSecrets returns an environment that reads files through FindStoredSecret.
func (w Environment) WithStoredSecrets(folder string) Environment {
	read, stat := w.ReadFile, w.Stat
	w.ReadFile = func(path string) ([]byte, error) { return read(FindStoredSecret(path, folder)) }
	w.Stat = func(path string) (fs.FileInfo, error) { return stat(FindStoredSecret(path, folder)) }
	return w
}
