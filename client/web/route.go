package web

import "net/http"

// effect says what a route does beyond showing files and runs. A read-only server refuses every route with one.
type effect int

const (
	edits    effect = 1 << iota // belongs to the editor, or writes a file
	connects                    // logs in to a source or a target
	starts                      // starts, resumes or kills a run

	shows effect = 0
)

// route is one line of the table of routes. A GET changes nothing and connects to no source or target.
type route struct {
	pattern string // of http.ServeMux, with a method
	effect  effect
	handle  func(*call) error
}

// areas return the routes. Each file adds its own in init.
var areas []func() []route

func addArea(routes func() []route) { areas = append(areas, routes) }

func (s *Server) addRoutes() {
	for _, area := range areas {
		s.routes = append(s.routes, area()...)
	}
	for _, r := range s.routes {
		s.mux.HandleFunc(r.pattern, func(w http.ResponseWriter, request *http.Request) {
			c := s.newCall(w, request)
			if r.effect != shows && s.options.ReadOnly {
				c.fail(c.refusal(http.StatusForbidden, "refused.readOnly", "refused.readOnlyHint"))
			} else if err := r.handle(c); err != nil {
				c.fail(err)
			}
		})
	}
	s.mux.HandleFunc("/", func(w http.ResponseWriter, request *http.Request) {
		c := s.newCall(w, request)
		c.fail(c.refusal(http.StatusNotFound, "refused.path", ""))
	})
}
