package connections

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
)

// Edit adds a connection to ~/.weft/site.json, or changes one there. Settings that it does not name stay.
type Edit struct {
	Name, URL, Description string
	IsNew                  bool
	// SharesPasswords allows a reference that another connection has. Set it only for a user who could read that password anyway.
	SharesPasswords bool
	Values          []Value
}

// Value is a setting at a path in a connection, such as "password" or "parameter", "hostKey". An empty Text
// removes a setting, but keeps a secret. A secret in clear text goes into a file that only the user can read.
type Value struct {
	Path     jobtext.Path
	Text     string
	IsSecret bool
}

// connectionSecret begins the names of the files with the secrets of connections.
const connectionSecret = "connection-"

// Text returns a connection as a site file has it. Its secrets are references.
func Text(env *operation.Env, name string) *jobtext.Text {
	return jobtext.New(jobtext.Format(env.Config.Site.Latest().Connections[name], ""))
}

// Try tests a connection as it would be after an edit. It keeps nothing, also no password.
func Try(ctx context.Context, env *operation.Env, e Edit) (result backend.CheckResult, err error) {
	s, err := openUserSite(env, e.Name, e.IsNew)
	if err != nil {
		return result, err
	}
	defer s.discard(&err)
	trial, err := s.apply(e)
	if err != nil {
		return result, err
	}
	trial.TriesClientPasswords = env.TriesClientPasswords
	return testConnection(ctx, trial, e.Name), apierror.From(ctx.Err(), nil)
}

// Save carries out an edit, without a test. If that changes the server, it must give each secret again.
func Save(env *operation.Env, e Edit) (err error) {
	s, err := openUserSite(env, e.Name, e.IsNew)
	if err != nil {
		return err
	}
	defer s.discard(&err)
	before := s.references()
	if _, err := s.apply(e); err != nil {
		return err
	}
	for file, old := range s.replaced { // a failed run has the old reference, and is resumed with the new password
		if err := os.Rename(file, old); err != nil {
			return apierror.From(err, nil)
		}
		s.text = jobtext.New(strings.ReplaceAll(s.text.String(), filepath.Base(file), filepath.Base(old)))
	}
	return s.commit(before)
}

// Remove removes a connection from ~/.weft/site.json, with the secrets that Save has stored for it.
func Remove(env *operation.Env, name string) error {
	s, err := openUserSite(env, name, false)
	if err != nil {
		return err
	}
	if _, isFinal := env.Config.Site.Latest().FinalKeys()["connections."+name]; isFinal {
		return s.refuse(`remove it from "final" in `+userSitePath(env), "it is final")
	}
	before := s.references()
	if err := s.text.Remove(s.path()); err != nil {
		return err
	}
	return s.commit(before)
}

// commit saves the file, and removes the secrets that it no longer refers to.
func (s *userSite) commit(references []string) error {
	if err := s.save(); err != nil {
		return err
	}
	var unused []string
	for _, reference := range references {
		if file := s.secretFile(reference); file != "" && s.uses(file) == 0 {
			unused = append(unused, file)
		}
	}
	return cmp.Or(Reload(s.env), removeSecrets(unused))
}

// discard removes the secrets of a change that was not saved.
func (s *userSite) discard(err *error) { *err = cmp.Or(*err, removeSecrets(s.newSecrets)) }

func removeSecrets(files []string) error {
	for _, file := range files {
		if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return apierror.From(err, nil)
		}
	}
	return nil
}

func (s *userSite) uses(file string) int { return strings.Count(s.text.String(), filepath.Base(file)) }

// secretFile returns the file of a reference if Save has written it, or else "".
func (s *userSite) secretFile(reference string) string {
	file := s.env.Config.FileOf(reference)
	if filepath.Dir(file) != s.env.SecretsFolder() || !strings.HasPrefix(filepath.Base(file), connectionSecret) {
		return ""
	}
	return file
}

// references lists the secrets in the settings of the connection.
func (s *userSite) references() (list []string) {
	if n := s.text.Get(s.path()); n != nil {
		jsontree.Visit(n, jsontree.String, "", "", func(n *jsontree.Node, pointer, _ string) {
			if pointer != "/url" && pointer != "/description" {
				list = append(list, jobfile.ReferencesIn(n.Text)...)
			}
		})
	}
	return list
}

// apply changes the text, and returns an Env that has the changed connection.
func (s *userSite) apply(e Edit) (_ *operation.Env, err error) {
	var password string
	if e.URL, password, err = location.FromVariable(s.env, "connection "+e.Name, e.URL); err != nil {
		return nil, apierror.From(err, nil)
	}
	values := append([]Value{{Path: jobtext.Path{"url"}, Text: e.URL}, {Path: jobtext.Path{"password"}, Text: password, IsSecret: true}}, e.Values...)
	isChanged := func(v Value) bool { return v.Text != s.text.Text(s.path(v.Path...)) }
	hasMoved := e.Moves(Text(s.env, e.Name))
	before := s.references()
	for _, v := range values {
		if !e.SharesPasswords && (hasMoved || isChanged(v)) && slices.ContainsFunc(jobfile.ReferencesIn(v.Text), s.env.IsStoredPassword) {
			return nil, s.refuse("enter the password itself", "this stored password belongs to another server")
		}
	}
	if e.IsNew {
		err = s.add(e.URL)
	}
	for _, v := range append(values, Value{Path: jobtext.Path{"description"}, Text: e.Description}) {
		err = cmp.Or(err, s.set(v, hasMoved))
	}
	if err != nil {
		return nil, err
	}
	if hasMoved && slices.ContainsFunc(s.references(), func(reference string) bool { return slices.Contains(before, reference) }) {
		return nil, s.refuse("enter the password again; change a connection with further secrets in "+userSitePath(s.env),
			"the stored password belongs to another server, so weft does not send it to this one")
	}
	trial := *s.env
	if trial.Config.Site, err = trial.Config.Site.WithConnections(s.text.Get(jobtext.Path{"connections"}), "site.json"); err == nil {
		_, _, err = trial.Config.Site.FindConnection(trial.Registry, e.Name)
	}
	return &trial, apierror.From(err, nil)
}

// add begins a new connection, with a line for each setting.
func (s *userSite) add(url string) error {
	connection := jobtext.Block{{Key: "url", Value: url}}
	if s.stored == nil {
		s.text = jobtext.New(jobtext.Format(jobtext.Block{{Key: "connections", Value: jobtext.Block{{Key: s.name, Value: connection}}}}, "") + "\n")
		return nil
	}
	return s.text.Set(s.path(), connection)
}

func (s *userSite) set(v Value, hasMoved bool) error {
	path := s.path(v.Path...)
	switch {
	case v.Text == "" && v.IsSecret:
		return nil
	case v.Text == "":
		return s.text.Remove(path)
	case !v.IsSecret, secrettext.IsReference(v.Text):
		return s.text.Set(path, v.Text)
	}
	file, err := s.env.StoreSecret(connectionSecret, v.Text)
	if err != nil {
		return err
	}
	s.newSecrets = append(s.newSecrets, file)
	if old := s.secretFile(s.text.Text(path)); old != "" && !hasMoved && s.uses(old) == 1 {
		s.replaced[file] = old
	}
	return s.text.Set(path, "${file:"+file+"}")
}

// Moves reports whether the edit gives a connection another server. old is its [Text].
func (e Edit) Moves(old *jobtext.Text) bool {
	isChanged := func(v Value) bool { return !v.IsSecret && v.Text != old.Text(v.Path) }
	return e.URL != old.Text(jobtext.Path{"url"}) || slices.ContainsFunc(e.Values, isChanged)
}
