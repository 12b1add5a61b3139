package web

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/team/accounts"
)

// effect says what a route does beyond showing files and runs. A read-only server refuses every route with one.
type effect int

const (
	edits    effect = 1 << iota // belongs to the editor, or writes a file
	connects                    // logs in to a source or a target
	starts                      // starts, resumes or kills a run

	shows effect = 0
)

// route is one line of the table of routes. A GET changes nothing and connects to no source or target.
type urlRoute struct {
	pattern string        // of http.ServeMux, with a method
	role    accounts.Role // the lowest one that may call it
	effect  effect
	handle  func(*call) error
}

// allRoutes is the table of routes. Each area has one line here, and its routes in its own file.
func allRoutes() []urlRoute {
	return slices.Concat(
		staticRoutes(),
		preferenceRoutes(),
		homeRoutes(),
		runRoutes(),
		editorRoutes(),
		mappingRoutes(),
		apiRoutes(),
		runListRoutes(),
		jobListRoutes(),
		jobPageRoutes(),
		connectionListRoutes(),
	)
}

// addRoutes refuses a route without a role.
func (s *Server) addRoutes(routes []urlRoute) error {
	s.routes = routes
	for _, r := range routes {
		if err := r.role.Check(); err != nil {
			return fmt.Errorf("route %s: %w", r.pattern, err)
		}
		s.mux.HandleFunc(r.pattern, func(w http.ResponseWriter, request *http.Request) {
			c := s.newCall(w, request)
			if err := c.follow(r); err != nil {
				c.fail(err)
			}
		})
	}
	s.mux.HandleFunc("/", func(w http.ResponseWriter, request *http.Request) {
		c := s.newCall(w, request)
		if c.isAPI() {
			c.fail(c.refuseAPIPath())
		} else {
			c.fail(c.refusal(http.StatusNotFound, "refused.path", ""))
		}
	})
	return nil
}

// follow calls the handler of a route, if the user may.
func (c *call) follow(r urlRoute) error {
	if r.effect != shows && c.options.ReadOnly {
		return c.refusal(http.StatusForbidden, "refused.readOnly", "refused.readOnlyHint")
	}
	role := r.role
	if values := c.r.URL.Query().Get("values"); values != "" && values != "false" {
		role = editors
	}
	if err := c.need(role); err != nil {
		return err
	}
	if c.team != nil { // the pages of a team show the times that its schedules have
		c.kit.SetZone(c.team.dispatcher.UsualZone())
	}
	return c.withAudit(r)
}
