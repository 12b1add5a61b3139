package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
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

// ConnectionText returns a connection as a site file has it. Its secrets are references.
func (c *Client) ConnectionText(name string) *JobText {
	return publicJobText(connections.Text(c.env, name))
}

// TryConnection tests a connection as it would be after an edit. It keeps nothing, also no password.
func (c *Client) TryConnection(ctx context.Context, e ConnectionEdit) (result CheckResult, err error) {
	result, err = connections.Try(ctx, c.env, e.internal())
	return result, exported(err)
}

// SaveConnection carries out an edit, without a test. If that changes the server, it must give each secret again.
func (c *Client) SaveConnection(e ConnectionEdit) (err error) {
	return exported(connections.Save(c.env, e.internal()))
}

// RemoveConnection removes a connection from ~/.weft/site.json, with the secrets that SaveConnection has stored for it.
func (c *Client) RemoveConnection(name string) error {
	return exported(connections.Remove(c.env, name))
}

// Moves reports whether the edit gives a connection another server. old is its ConnectionText.
func (e ConnectionEdit) Moves(old *JobText) bool { return e.internal().Moves(&old.text) }

// ReloadConnections reads the connections of the site files again. After an error the old ones stay.
func (c *Client) ReloadConnections() error { return exported(connections.Reload(c.env)) }

// CanEditConnection reports whether a connection stands in ~/.weft/site.json.
func (c *Client) CanEditConnection(name string) bool { return connections.CanEdit(c.env, name) }

// SendsOwnSecret reports whether a job file logs in to a named connection with a secret of its own.
func (c *Client) SendsOwnSecret(job []byte, connection string) bool {
	return draft.SendsOwnSecret(c.env, job, connection)
}

func (c ConnectionEdit) internal() connections.Edit {
	return connections.Edit{Name: c.Name, URL: c.URL, Description: c.Description, IsNew: c.IsNew,
		SharesPasswords: c.SharesPasswords, Values: convertAll(c.Values, ConnectionValue.internal)}
}

func (c ConnectionValue) internal() connections.Value {
	return connections.Value{Path: jobtext.Path(c.Path), Text: c.Text, IsSecret: c.IsSecret}
}
