package web

import (
	"net/http"
	"strings"
)

func staticRoutes() []urlRoute {
	return []urlRoute{{"GET /static/{file}", viewers, shows, (*call).static}}
}

const favicon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="-4 -4 32 32"><rect x="-4" y="-4" width="32" height="32" rx="8" fill="#4f48dd"/>` +
	`<path d="M8 3v3M8 12v9M16 3v9M16 18v3M3 9h10M19 9h2M3 15h2M11 15h10" stroke="#fff" stroke-width="2.4" stroke-linecap="round"/></svg>`

// static serves the style sheet, the icon and the scripts.
func (c *call) static() error {
	switch name := c.r.PathValue("file"); {
	case name == "weft.css":
		style, err := c.kit.Style()
		if err == nil {
			c.send(http.StatusOK, "text/css; charset=utf-8", style+c.tiles.style())
		}
		return err
	case name == "icon.svg":
		c.send(http.StatusOK, "image/svg+xml", favicon)
		return nil
	case strings.HasSuffix(name, ".js"):
		if script, err := files.ReadFile("scripts/" + name); err == nil {
			c.send(http.StatusOK, "text/javascript; charset=utf-8", string(script))
			return nil
		}
	}
	return c.refusal(http.StatusNotFound, "refused.path", "")
}
