package connections

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/safefile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// Reload reads the connections of the site files again. After an error the old ones stay.
func Reload(env *operation.Env) error {
	safefile.Saving.Lock() // an older reading must not replace a newer one
	defer safefile.Saving.Unlock()
	site, found := siteconf.Load(siteconf.Options{Environ: env.Config.Environ, Home: env.Config.Home(), Defines: env.Defines})
	if diag.Failed(found) {
		return apierror.From(&backend.DiagnosticsError{What: "site settings", List: found}, nil)
	}
	env.Config.Site.ReloadConnections(site)
	return nil
}

func userSitePath(env *operation.Env) string {
	return filepath.Join(operation.DefaultStateDir(&env.Config), "site.json")
}

// CanEdit reports whether a connection stands in ~/.weft/site.json.
func CanEdit(env *operation.Env, name string) bool {
	return strings.HasPrefix(env.Config.Site.Latest().Origin("connections."+name), userSitePath(env)+":")
}

// userSite is the user's site file while one of its connections is changed.
type userSite struct {
	env    *operation.Env
	stored []byte // nil if there is no file yet
	text   *jobtext.Text
	name   string
	// newSecrets has the files that the change has written. replaced has those that they take the place of.
	newSecrets []string
	replaced   map[string]string
}

func openUserSite(env *operation.Env, name string, isNew bool) (*userSite, error) {
	stored, err := os.ReadFile(userSitePath(env))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, apierror.From(errcode.New(errcode.Usage, "read the site file", err), nil)
	}
	if err := Reload(env); err != nil {
		return nil, err
	}
	s := &userSite{env: env, stored: stored, name: name, replaced: map[string]string{}}
	s.text = jobtext.New(cmp.Or(safefile.PlainLines(string(stored)), "{}\n"))
	site := env.Config.Site.Latest()
	for _, file := range site.Files() {
		if file != userSitePath(env) && strings.HasPrefix(file, strings.TrimSuffix(userSitePath(env), "json")) {
			return nil, s.refuse("write the connection into "+file, "weft changes only site files in JSON")
		}
	}
	switch _, exists := site.Connections[name]; {
	case env.Config.Home() == "":
		return nil, s.refuse("set HOME", "there is no home folder for the site file")
	case isNew && exists:
		return nil, s.refuse("choose another name", "a connection of this name exists")
	case !isNew && !exists && !CanEdit(env, name):
		return nil, s.refuse("weft connections lists them", "there is no connection of this name")
	case !isNew && !CanEdit(env, name):
		return nil, s.refuse("add one of your own, under another name", "it is not in "+userSitePath(env))
	}
	return s, nil
}

func (s *userSite) refuse(hint, why string) error {
	return apierror.Refusal("connection "+s.name, hint, why)
}

// path returns a path in the connection.
func (s *userSite) path(steps ...any) jobtext.Path {
	return jobtext.Path{"connections", s.name}.To(steps...)
}

// save writes the file all at once, unless it has changed meanwhile.
func (s *userSite) save() error {
	err := s.write()
	if errors.Is(err, fs.ErrExist) {
		return s.refuse("try again", "the site file has changed meanwhile")
	} else if err != nil {
		return s.refuse("make "+userSitePath(s.env)+" writable", err.Error())
	}
	s.newSecrets = nil
	return nil
}

func (s *userSite) write() error {
	safefile.Saving.Lock()
	defer safefile.Saving.Unlock()
	file := userSitePath(s.env)
	if linked, err := filepath.EvalSymlinks(file); err == nil {
		file = linked
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	folder, err := os.OpenRoot(filepath.Dir(file))
	if err != nil {
		return err
	}
	defer folder.Close()
	if s.stored == nil {
		return safefile.Create(folder, filepath.Base(file), s.text.Bytes, true)
	}
	return safefile.Replace(folder, filepath.Base(file), s.stored, safefile.WithLinesOf(s.stored, s.text.Bytes))
}
