package client

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// ReloadConnections reads the connections of the site files again. After an error the old ones stay.
func (c *Client) ReloadConnections() error {
	saving.Lock() // an older reading must not replace a newer one
	defer saving.Unlock()
	site, found := siteconf.Load(siteconf.Options{Environ: c.config.Environ, Home: c.config.Home(), Defines: c.defines})
	if diag.Failed(found) {
		return publicError(&backend.DiagnosticsError{What: "site settings", List: found}, nil)
	}
	c.config.Site.ReloadConnections(site)
	return nil
}

func (c *Client) userSitePath() string { return filepath.Join(defaultStateDir(&c.config), "site.json") }

// CanEditConnection reports whether a connection stands in ~/.weft/site.json.
func (c *Client) CanEditConnection(name string) bool {
	return strings.HasPrefix(c.config.Site.Latest().Origin("connections."+name), c.userSitePath()+":")
}

// userSite is the user's site file while one of its connections is changed.
type userSite struct {
	client *Client
	stored []byte // nil if there is no file yet
	text   *JobText
	name   string
	// newSecrets has the files that the change has written. replaced has those that they take the place of.
	newSecrets []string
	replaced   map[string]string
}

func (c *Client) openUserSite(name string, isNew bool) (*userSite, error) {
	stored, err := os.ReadFile(c.userSitePath())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, publicError(errcode.New(errcode.Usage, "read the site file", err), nil)
	}
	if err := c.ReloadConnections(); err != nil {
		return nil, err
	}
	s := &userSite{client: c, stored: stored, name: name, replaced: map[string]string{}}
	s.text = NewJobText(cmp.Or(plainLines(string(stored)), "{}\n"))
	site := c.config.Site.Latest()
	for _, file := range site.Files() {
		if file != c.userSitePath() && strings.HasPrefix(file, strings.TrimSuffix(c.userSitePath(), "json")) {
			return nil, s.refuse("write the connection into "+file, "weft changes only site files in JSON")
		}
	}
	switch _, exists := site.Connections[name]; {
	case c.config.Home() == "":
		return nil, s.refuse("set HOME", "there is no home folder for the site file")
	case isNew && exists:
		return nil, s.refuse("choose another name", "a connection of this name exists")
	case !isNew && !exists && !c.CanEditConnection(name):
		return nil, s.refuse("weft connections lists them", "there is no connection of this name")
	case !isNew && !c.CanEditConnection(name):
		return nil, s.refuse("add one of your own, under another name", "it is not in "+c.userSitePath())
	}
	return s, nil
}

func (s *userSite) refuse(hint, why string) error {
	return refuseDraft("connection "+s.name, hint, why)
}

// path returns a path in the connection.
func (s *userSite) path(steps ...any) JobPath { return JobPath{"connections", s.name}.To(steps...) }

// save writes the file all at once, unless it has changed meanwhile.
func (s *userSite) save() error {
	err := s.write()
	if errors.Is(err, fs.ErrExist) {
		return s.refuse("try again", "the site file has changed meanwhile")
	} else if err != nil {
		return s.refuse("make "+s.client.userSitePath()+" writable", err.Error())
	}
	s.newSecrets = nil
	return nil
}

func (s *userSite) write() error {
	saving.Lock()
	defer saving.Unlock()
	file := s.client.userSitePath()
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
		return createFile(folder, filepath.Base(file), s.text.text, true)
	}
	return replaceFile(folder, filepath.Base(file), s.stored, withLinesOf(s.stored, s.text.text))
}
