package web

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// connectionField is a field with its value. Of a secret it says only whether there is one.
type connectionField struct {
	plugins.FormField
	Value string
	IsSet bool
}

// connectionForm answers with the form of a new connection to a system, or with that of an existing one.
func (c *call) connectionForm() error {
	query := c.r.URL.Query()
	name, s, parts := query.Get("name"), c.systems().named(query.Get("system")), url.Values{}
	stored := connections.Text(c.client, name)
	if name != "" {
		if !connections.CanEdit(c.client, name) {
			return c.refusal(http.StatusNotFound, "connection.notOwn", "", name)
		}
		s, parts = c.systems().split(stored.Text(jobtext.Path{"url"}))
	}
	var open, folded []connectionField
	for _, f := range s.Fields {
		shown := connectionField{FormField: f}
		switch path := pathOfField(f); {
		case f.IsSecret:
			shown.IsSet = stored.Text(path) != ""
		case path != nil:
			shown.Value = stored.Text(path)
		default:
			shown.Value = parts.Get(f.Name)
		}
		if f.IsFolded {
			folded = append(folded, shown)
		} else {
			open = append(open, shown)
		}
	}
	return c.fragment("connection.form", map[string]any{"System": s, "Fields": open, "Folded": folded, "Name": name, "Side": query.Get("side"),
		"Description": stored.Text(jobtext.Path{"description"})})
}

// connectionEdit reads that form.
func (c *call) connectionEdit(s system) (connections.Edit, error) {
	form := c.r.PostForm
	e := connections.Edit{Name: cmp.Or(form.Get("existing"), strings.TrimSpace(form.Get("name"))), IsNew: form.Get("existing") == "",
		URL: s.join(form), Description: strings.TrimSpace(form.Get("description"))}
	stored := connections.Text(c.client, form.Get("existing"))
	for _, f := range s.Fields {
		value, place := form.Get(f.Name), pathOfField(f)
		if !f.IsSecret {
			value = strings.TrimSpace(value)
		}
		switch {
		case f.IsNeeded && value == "":
			return e, c.refusal(http.StatusBadRequest, "connection.empty", "", f.Label)
		case f.Name == "path" && !filepath.IsAbs(value):
			return e, c.refusal(http.StatusBadRequest, "connection.relative", "")
		case (f.Name == "host" || f.Name == "bucket") && strings.ContainsAny(value, "/@?#; "), f.Name == "port" && strings.Trim(value, "0123456789") != "":
			return e, c.refusal(http.StatusBadRequest, "connection.invalid", "connection.invalidHint", f.Label)
		case f.IsFolded && value == "" && stored.Text(place) == "": // a list of host keys stays
		case place != nil:
			e.Values = append(e.Values, connections.Value{Path: place, Text: value, IsSecret: f.IsSecret})
		}
	}
	hasJumpHost := slices.ContainsFunc(s.Fields, func(f plugins.FormField) bool { return f.Name == "ssh-host" })
	if ssh := (jobtext.Path{"parameter", "ssh"}); hasJumpHost && form.Get("ssh-host") == "" && stored.Get(ssh) != nil {
		e.Values = append(e.Values, connections.Value{Path: ssh}) // its secrets go with the jump host
	}
	if e.Name == "" {
		e.Name = c.suggestedConnection(s)
	}
	return e, nil
}

// suggestedConnection returns a free name that is made of the database or the folder.
func (c *call) suggestedConnection(s system) string {
	form := c.r.PostForm
	name := path.Base(cmp.Or(form.Get("database"), form.Get("bucket"), form.Get("folder"), form.Get("path")))
	words := strings.FieldsFunc(strings.TrimSuffix(name, path.Ext(name)), func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	name = strings.TrimLeftFunc(strings.Join(words, "-"), func(r rune) bool { return !unicode.IsLetter(r) })
	return freeName(cmp.Or(name, s.ID), func(name string) bool { return c.refuseUnknownConnection(name) == nil })
}

// freeName adds a number to a name that is taken.
func freeName(wanted string, isTaken func(string) bool) string {
	name := wanted
	for n := 2; isTaken(name); n++ {
		name = fmt.Sprintf("%s-%d", wanted, n)
	}
	return name
}

// saveConnection tests and saves. The field "only" asks for one of the two.
func (c *call) saveConnection() error {
	s, only, side := c.systems().named(c.r.PostFormValue("system")), c.r.PostFormValue("only"), c.r.PostFormValue("side")
	e, err := c.connectionEdit(s)
	if err != nil {
		return err
	}
	if only == "" && side == "writer" && s.isLocal() { // the first run creates it
		only = "save"
	}
	if only != "save" {
		result, err := connections.Try(c.ctx, c.client, e)
		if err != nil {
			return err
		}
		if only == "test" || result.Severity == plugins.Fail {
			if remedy.Offers(result.Remedies(), remedy.Password) { // it names files or variables
				result.Hint = c.text("connection.loginHint")
			}
			return c.fragment("connection.tested", result)
		}
	}
	if err := c.refuseMove(e); err != nil {
		return err
	}
	if err := connections.Save(c.client, e); err != nil {
		return err
	}
	if side == "" {
		return c.redirect("/connections")
	}
	return c.fragment("connection.saved", e.Name)
}

// refuseMove refuses an edit after which a job would send its own password to another server, or take over another target.
func (c *call) refuseMove(e connections.Edit) error {
	if !e.Moves(connections.Text(c.client, e.Name)) {
		return nil
	}
	_, files, _ := c.readJobFiles(c.ctx, nil) // of a folder that is too large, those in the list of jobs
	for file := range files {
		switch edited, text, err := c.openDraft(file); {
		case err != nil:
		case draft.SendsOwnSecret(c.client, edited.Stored(), e.Name):
			return c.refusal(http.StatusBadRequest, "connection.ownSecret", "connection.ownSecretHint", file)
		case text.Text(jobtext.ContentPath("writer", "connection")) == e.Name && text.Text(takeOverPath) == "true":
			return c.refusal(http.StatusBadRequest, "connection.takesOver", "connection.takesOverHint", file)
		}
	}
	return c.ctx.Err()
}

func (c *call) removeConnection() error {
	if err := connections.Remove(c.client, c.r.PathValue("name")); err != nil {
		return err
	}
	return c.redirect("/connections")
}
