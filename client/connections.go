package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/plugins"
)

// Tables lists the tables of a connection, with estimates of their sizes. where is what CopyOptions.Source takes: it
// may add a schema or a folder to the name, or be a URL. A missing password comes from WEFT_SOURCE_PASSWORD.
func (c *Client) Tables(ctx context.Context, where string) (tables []plugins.Table, err error) {
	tables, err = connect.Tables(ctx, c.env, where)
	return tables, exported(err)
}

// Connection is a server with its login, under a name in a site file. It has no secret.
type Connection struct {
	// Name is what commands and jobs call the connection.
	Name string `json:"name"`
	// Plugin is the plugin that knows the URL. It is empty if there is none.
	Plugin string `json:"plugin"`
	// URL is the address of the server.
	URL string `json:"url"`
	// Password is a reference to the password, or empty.
	Password string `json:"password,omitempty"`
	// Description is a note for people.
	Description string `json:"description,omitempty"`
	// Origin is the file and the line that define it.
	Origin string `json:"origin"`
}

// Connections lists the named connections by name. It connects to nothing.
func (c *Client) Connections() []Connection {
	return convertAll(connections.List(c.env), publicConnection)
}

// TestConnections logs in to the connections with these names, or to all, and lists their tables. The report has one
// result for each, whose subject is its name. A failure is no error, but a result.
func (c *Client) TestConnections(ctx context.Context, names ...string) (*CheckReport, error) {
	result, err := connections.Test(ctx, c.env, names...)
	return (*CheckReport)(result), exported(err)
}

func publicConnection(v connections.Connection) Connection { return Connection(v) }
