package client

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
)

// ConnectionEdit adds a connection to ~/.weft/site.json, or changes one there. Settings that it does not name stay.
type ConnectionEdit struct {
	Name, URL, Description string
	IsNew                  bool
	// SharesPasswords allows a reference that another connection has. Set it only for a user who could read that password anyway.
	SharesPasswords bool
	Values          []ConnectionValue
}

// ConnectionValue is a setting at a path in a connection, such as "password" or "parameter", "hostKey". An empty Text
// removes a setting, but keeps a secret. A secret in clear text goes into a file that only the user can read.
type ConnectionValue struct {
	Path     JobPath
	Text     string
	IsSecret bool
}

// connectionSecret begins the names of the files with the secrets of connections.
const connectionSecret = "connection-"

// ConnectionText returns a connection as a site file has it. Its secrets are references.
func (c *Client) ConnectionText(name string) *JobText {
	return NewJobText(jobText(c.config.Site.Latest().Connections[name], ""))
}

// TryConnection tests a connection as it would be after an edit. It keeps nothing, also no password.
func (c *Client) TryConnection(ctx context.Context, e ConnectionEdit) (result CheckResult, err error) {
	s, err := c.openUserSite(e.Name, e.IsNew)
	if err != nil {
		return result, err
	}
	defer s.discard(&err)
	trial, err := s.apply(e)
	if err != nil {
		return result, err
	}
	trial.triesClientPasswords = c.triesClientPasswords
	return trial.testConnection(ctx, e.Name), publicError(ctx.Err(), nil)
}

// SaveConnection carries out an edit, without a test. If that changes the server, it must give each secret again.
func (c *Client) SaveConnection(e ConnectionEdit) (err error) {
	s, err := c.openUserSite(e.Name, e.IsNew)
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
			return publicError(err, nil)
		}
		s.text = NewJobText(strings.ReplaceAll(s.text.String(), filepath.Base(file), filepath.Base(old)))
	}
	return s.commit(before)
}

// RemoveConnection removes a connection from ~/.weft/site.json, with the secrets that SaveConnection has stored for it.
func (c *Client) RemoveConnection(name string) error {
	s, err := c.openUserSite(name, false)
	if err != nil {
		return err
	}
	if _, isFinal := c.config.Site.Latest().FinalKeys()["connections."+name]; isFinal {
		return s.refuse(`remove it from "final" in `+c.userSitePath(), "it is final")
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
	return cmp.Or(s.client.ReloadConnections(), removeSecrets(unused))
}

// discard removes the secrets of a change that was not saved.
func (s *userSite) discard(err *error) { *err = cmp.Or(*err, removeSecrets(s.newSecrets)) }

func removeSecrets(files []string) error {
	for _, file := range files {
		if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return publicError(err, nil)
		}
	}
	return nil
}

func (s *userSite) uses(file string) int { return strings.Count(s.text.String(), filepath.Base(file)) }

// secretFile returns the file of a reference if SaveConnection has written it, or else "".
func (s *userSite) secretFile(reference string) string {
	file := s.client.config.FileOf(reference)
	if filepath.Dir(file) != s.client.secretsFolder() || !strings.HasPrefix(filepath.Base(file), connectionSecret) {
		return ""
	}
	return file
}

// references lists the secrets in the settings of the connection.
func (s *userSite) references() (list []string) {
	if n := s.text.Get(s.path()); n != nil {
		jsontree.Visit(n, jsontree.String, "", "", func(n *JobNode, pointer, _ string) {
			if pointer != "/url" && pointer != "/description" {
				list = append(list, jobfile.ReferencesIn(n.Text)...)
			}
		})
	}
	return list
}

// apply changes the text, and returns a client that has the changed connection.
func (s *userSite) apply(e ConnectionEdit) (_ *Client, err error) {
	values := append([]ConnectionValue{{Path: JobPath{"url"}, Text: e.URL}}, e.Values...)
	isChanged := func(v ConnectionValue) bool { return v.Text != s.text.Text(s.path(v.Path...)) }
	hasMoved := e.Moves(s.client.ConnectionText(e.Name))
	before := s.references()
	for _, v := range values {
		if !e.SharesPasswords && (hasMoved || isChanged(v)) && slices.ContainsFunc(jobfile.ReferencesIn(v.Text), s.client.isStoredPassword) {
			return nil, s.refuse("enter the password itself", "this stored password belongs to another server")
		}
	}
	if e.IsNew {
		err = s.add(e.URL)
	}
	for _, v := range append(values, ConnectionValue{Path: JobPath{"description"}, Text: e.Description}) {
		err = cmp.Or(err, s.set(v, hasMoved))
	}
	if err != nil {
		return nil, err
	}
	if hasMoved && slices.ContainsFunc(s.references(), func(reference string) bool { return slices.Contains(before, reference) }) {
		return nil, s.refuse("enter the password again; change a connection with further secrets in "+s.client.userSitePath(),
			"the stored password belongs to another server, so weft does not send it to this one")
	}
	trial := *s.client
	if trial.config.Site, err = trial.config.Site.WithConnections(s.text.Get(JobPath{"connections"}), "site.json"); err == nil {
		_, _, err = trial.config.Site.FindConnection(trial.registry, e.Name)
	}
	return &trial, publicError(err, nil)
}

// add begins a new connection, with a line for each setting.
func (s *userSite) add(url string) error {
	connection := block{{"url", url}}
	if s.stored == nil {
		s.text = NewJobText(jobText(block{{"connections", block{{s.name, connection}}}}, "") + "\n")
		return nil
	}
	return s.text.Set(s.path(), connection)
}

func (s *userSite) set(v ConnectionValue, hasMoved bool) error {
	path := s.path(v.Path...)
	switch {
	case v.Text == "" && v.IsSecret:
		return nil
	case v.Text == "":
		return s.text.Remove(path)
	case !v.IsSecret, secrettext.IsReference(v.Text):
		return s.text.Set(path, v.Text)
	}
	file, err := s.client.storeSecret(connectionSecret, v.Text)
	if err != nil {
		return err
	}
	s.newSecrets = append(s.newSecrets, file)
	if old := s.secretFile(s.text.Text(path)); old != "" && !hasMoved && s.uses(old) == 1 {
		s.replaced[file] = old
	}
	return s.text.Set(path, "${file:"+file+"}")
}

// Moves reports whether the edit gives a connection another server. old is its ConnectionText.
func (e ConnectionEdit) Moves(old *JobText) bool {
	isChanged := func(v ConnectionValue) bool { return !v.IsSecret && v.Text != old.Text(v.Path) }
	return e.URL != old.Text(JobPath{"url"}) || slices.ContainsFunc(e.Values, isChanged)
}

// SendsOwnSecret reports whether a job file logs in to a named connection with a secret of its own.
func (c *Client) SendsOwnSecret(job []byte, connection string) bool {
	values := c.emptyDraft().survey(job).Values
	return slices.ContainsFunc(values, func(use jobfile.TextValue) bool {
		side, isUse := strings.CutSuffix(use.Pointer, "/connection")
		isOwnSecret := func(v jobfile.TextValue) bool { return v.HasSecret() && strings.HasPrefix(v.Pointer, side+"/") }
		return isUse && use.Text == connection && slices.ContainsFunc(values, isOwnSecret)
	})
}
