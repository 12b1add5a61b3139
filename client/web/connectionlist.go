package web

func connectionListRoutes() []route {
	return []route{
		{"GET /connections", shows, (*call).connectionList},
		{"POST /connections/{name}/test", connects, (*call).testNamedConnection},
	}
}

func (c *call) connectionList() error {
	list := c.client.Connections()
	for i := range list {
		list[i].Origin = c.shortPath(list[i].Origin)
	}
	return c.page(view{Title: c.text("layout.connections"), Section: "connections", Template: "connectionlist",
		Data: map[string]any{"Connections": list, "ReadOnly": c.options.ReadOnly}})
}

func (c *call) testNamedConnection() error {
	report, err := c.client.TestConnections(c.ctx, c.r.PathValue("name"))
	if err != nil {
		return err
	}
	return c.fragment("connectionlist.result", report.Checks[0])
}
