package web

func homeRoutes() []route {
	return []route{{"GET /{$}", shows, (*call).home}}
}

func (c *call) home() error {
	return c.page(view{Title: c.text("layout.home"), Section: "home", Template: "home"})
}
