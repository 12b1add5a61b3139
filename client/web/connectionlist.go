package web

import (
	"strings"

	"github.com/weft-hadoop/weft/client/internal/connections"
)

func connectionListRoutes() []urlRoute {
	return []urlRoute{
		{"GET /connections", editors, shows, (*call).connectionList},
		{"GET /connections/form", editors, edits, (*call).connectionForm},
		{"POST /connections", editors, edits | connects, (*call).saveConnection},
		{"POST /connections/{name}/remove", editors, edits, (*call).removeConnection},
		{"POST /connections/{name}/test", editors, connects, (*call).testNamedConnection},
	}
}

// shownConnection is a connection with its tile.
type shownConnection struct {
	connections.Connection
	System system
	// IsOwn says that the user can change it, and IsStored that weft keeps its password.
	IsOwn, IsStored bool
	// Jobs are the files that name it.
	Jobs []string
}

// SomeJobs names the first few jobs, for the question before a removal.
func (s shownConnection) SomeJobs() string {
	const few = 10
	if len(s.Jobs) > few {
		return strings.Join(s.Jobs[:few], ", ") + ", …"
	}
	return strings.Join(s.Jobs, ", ")
}

func (c *call) shownConnections() (list []shownConnection) {
	jobs, systems := c.jobsOfConnections(), c.systems()
	for _, named := range connections.List(c.client) {
		named.Origin = c.shortPath(named.Origin)
		isStored := strings.Contains(named.Password, "/secrets/connection-")
		list = append(list, shownConnection{named, systems.ofURL(named.URL), connections.CanEdit(c.client, named.Name), isStored, jobs[named.Name]})
	}
	return list
}

func (c *call) connectionList() error {
	problem := c.problemOf(connections.Reload(c.client))
	return c.page(view{Title: c.text("layout.connections"), Section: "connections", Template: "connectionlist", Scripts: []string{"connection.js"},
		Data: map[string]any{"Connections": c.shownConnections(), "Systems": c.systems(), "Problem": problem, "ReadOnly": c.options.ReadOnly}})
}

func (c *call) testNamedConnection() error {
	report, err := connections.Test(c.ctx, c.client, c.r.PathValue("name"))
	if err != nil {
		return err
	}
	return c.fragment("connectionlist.result", report.Checks[0])
}
