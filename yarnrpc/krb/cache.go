package krb

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/keytab"
)

// cachePath finds the file of the ticket cache: KRB5CCNAME, else default_ccache_name of krb5.conf, else the file that kinit
// uses by default. Of a DIR cache it is the primary one.
func (c *conf) cachePath(env func(string) (string, bool)) (string, error) {
	name, from := "", "KRB5CCNAME"
	if v, ok := env("KRB5CCNAME"); ok {
		name = v
	}
	if name == "" {
		name, from = c.cache, "default_ccache_name in "+c.path
	}
	uid := strconv.Itoa(os.Getuid())
	if name == "" {
		name = "/tmp/krb5cc_" + uid
	}
	name = strings.NewReplacer("%{uid}", uid, "%{euid}", strconv.Itoa(os.Geteuid()), "%{USERID}", uid,
		"%{username}", userName(), "%{TEMP}", os.TempDir(), "%{null}", "").Replace(name)
	kind, rest, typed := strings.Cut(name, ":")
	switch {
	case !typed || strings.HasPrefix(name, "/"):
		return name, nil
	case strings.EqualFold(kind, "FILE"):
		return rest, nil
	case strings.EqualFold(kind, "DIR"):
		return primary(rest)
	}
	file := "FILE:/tmp/krb5cc_" + uid
	return "", &Error{Text: fmt.Sprintf("the ticket cache is %s (%s), and only caches of type FILE and DIR can be read", name, from),
		Hint: fmt.Sprintf("export KRB5CCNAME=%s; kinit", file)}
}

func userName() string {
	u, err := user.Current()
	if err != nil {
		return ""
	}
	return u.Username
}

// primary returns the current cache of a DIR collection; "DIR::file" names one directly.
func primary(dir string) (string, error) {
	if file, ok := strings.CutPrefix(dir, ":"); ok {
		return file, nil
	}
	name := "tkt"
	text, err := os.ReadFile(filepath.Join(dir, "primary"))
	switch {
	case err == nil:
		name = strings.TrimSpace(string(text))
	case !errors.Is(err, fs.ErrNotExist):
		return "", &Error{Text: fmt.Sprintf("read the folder of ticket caches %s: %v", dir, err), Hint: "kinit"}
	}
	return filepath.Join(dir, name), nil
}

var errDamaged = errors.New("the file is damaged")

// loadCache reads a ticket cache. gokrb5 panics on one that is cut short.
func loadCache(path string) (cache *credentials.CCache, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = errDamaged
		}
	}()
	return credentials.LoadCCache(path)
}

// loadKeytab reads a keytab. It hides the parse errors of gokrb5, because they quote the file with its keys.
func loadKeytab(path string) (kt *keytab.Keytab, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = errDamaged
		}
	}()
	kt, err = keytab.Load(path)
	if err != nil && !errors.As(err, new(*fs.PathError)) {
		return nil, errDamaged
	}
	return kt, err
}
