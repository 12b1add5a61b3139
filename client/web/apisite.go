package web

import (
	"net/http"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/plugins"
)

func apiSiteOperations() []apiOperation {
	return []apiOperation{
		newOperation("GET /plugins", "listPlugins", viewers, shows, (*call).apiListPlugins, "List the plugins, without their settings."),
		newOperation("GET /plugins/{name}", "getPlugin", viewers, shows, (*call).apiGetPlugin, "Describe a plugin and all its settings."),
		newOperation("GET /connections", "listConnections", editors, shows, (*call).apiListConnections, "List the named connections. A password is only a reference."),
		newOperation("POST /connections/{name}/test", "testConnection", editors, connects, (*call).apiTestConnection, "Log in to a connection. A failed login is no error: ok is then false."),
		newOperation("POST /connections/{name}/tables", "listTables", editors, connects, (*call).apiListTables, "List the tables of a connection. Their sizes are estimates."),
	}
}

type apiName struct {
	Name string `path:"name" doc:"Its name in the list."`
}

type apiPlugins struct {
	Plugins []plugins.Description `json:"plugins"`
}

func (c *call) apiListPlugins(*struct{}) (out apiPlugins, _ error) {
	for _, p := range c.client.Plugins() {
		out.Plugins = append(out.Plugins, plugins.Description{Name: p.Name, Summary: p.Summary, Reads: p.Reads, Writes: p.Writes})
	}
	return out, nil
}

func (c *call) apiGetPlugin(in *apiName) (*plugins.Description, error) {
	for _, p := range c.client.Plugins() {
		if p.Name == in.Name {
			return &p, nil
		}
	}
	return nil, c.refusal(http.StatusNotFound, "api.noPlugin", "api.listHint", in.Name, apiRoot+"/plugins")
}

type apiConnections struct {
	Connections []connections.Connection `json:"connections"`
}

func (c *call) apiListConnections(*struct{}) (apiConnections, error) {
	return apiConnections{connections.List(c.client)}, nil
}

// refuseUnknownConnection also keeps the client from taking a name for a URL or a path.
func (c *call) refuseUnknownConnection(name string) error {
	if slices.ContainsFunc(connections.List(c.client), func(known connections.Connection) bool { return known.Name == name }) {
		return nil
	}
	return c.refusal(http.StatusNotFound, "api.noConnection", "api.listHint", name, apiRoot+"/connections")
}

func (c *call) apiTestConnection(in *apiName) (*checks.Report, error) {
	if err := c.refuseUnknownConnection(in.Name); err != nil {
		return nil, err
	}
	return connections.Test(c.ctx, c.client, in.Name)
}

type apiSchemaInput struct {
	apiName
	Schema string `json:"schema" doc:"A schema or a folder, instead of that of the connection."`
}

type apiTables struct {
	Tables []plugins.Table `json:"tables"`
}

func (c *call) apiListTables(in *apiSchemaInput) (out apiTables, err error) {
	if err := c.refuseUnknownConnection(in.Name); err != nil {
		return out, err
	}
	where := in.Name
	if in.Schema != "" {
		where += "/" + in.Schema + "/"
	}
	out.Tables, err = connect.Tables(c.ctx, c.client, where)
	return out, err
}
