package web

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

const (
	loginPath = "/login"
	maxBody   = 8 << 20

	closedPolicy = "default-src 'none'; base-uri 'none'; frame-ancestors 'none'; form-action 'self'"
	pagePolicy   = closedPolicy + "; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'"
)

// ServeHTTP checks a request, and passes it to its route.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", pagePolicy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "same-origin")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Cache-Control", "no-store")
	c := s.newCall(w, r)
	var err error
	switch {
	case s.team != nil:
		err = c.serveTeam()
	case !s.isOwnHost(r.Host):
		http.Error(w, "weft ui answers only under the host name of its link, or 127.0.0.1", http.StatusMisdirectedRequest)
	case r.URL.Path == loginPath && r.Method == http.MethodGet:
		err = c.login()
	case !c.hasToken():
		err = c.lockOut()
	case isForeign(r, "http://"+r.Host):
		err = c.refusal(http.StatusForbidden, "refused.origin", "")
	default:
		if err = c.readForm(); err == nil {
			s.mux.ServeHTTP(w, r)
		}
	}
	if err != nil {
		c.fail(err)
	}
}

// isOwnHost refuses the names that a foreign page can point at loopback. A tunnel may change the port.
func (s *Server) isOwnHost(host string) bool {
	name := strings.ToLower((&url.URL{Host: host}).Hostname())
	return name == s.keys.host || name == "127.0.0.1" || name == "localhost" || name == "::1"
}

// isForeign reports whether a page of another origin has caused a request. That includes other ports of this
// host, for which SameSite does nothing, and it includes GET.
func isForeign(r *http.Request, own string) bool {
	if site := r.Header.Get("Sec-Fetch-Site"); site != "" && site != "same-origin" && site != "none" {
		return true
	}
	origin := r.Header.Get("Origin")
	return origin != "" && origin != own
}

// hasToken reports whether a request of the API has the bearer token, or another request the cookie.
func (c *call) hasToken() bool {
	if c.isAPI() {
		return matches(c.bearerToken(), c.keys.bearer)
	}
	return slices.ContainsFunc(c.r.CookiesNamed(c.keys.cookie), func(cookie *http.Cookie) bool { return matches(cookie.Value, c.keys.session) })
}

// bearerToken returns "" if the request has none.
func (c *call) bearerToken() string {
	scheme, token, _ := strings.Cut(c.r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return token
}

// login exchanges the token of the link for the cookie.
func (c *call) login() error {
	if !c.keys.redeem(c.r.URL.Query().Get("token")) && !c.hasToken() {
		return c.lockOut()
	}
	http.SetCookie(c.w, &http.Cookie{Name: c.keys.cookie, Value: c.keys.session, Path: "/", HttpOnly: true, SameSite: http.SameSiteStrictMode})
	c.w.Header().Set("Refresh", "0; url=/") // after a redirect, a link on another site would arrive without the cookie
	return c.pageAlone(http.StatusOK)
}

func (c *call) lockOut() error {
	switch {
	case c.isAPI():
		c.w.Header().Set("WWW-Authenticate", "Bearer")
		return c.refusal(http.StatusUnauthorized, "refused.token", "refused.bearerHint")
	case c.isFragment():
		return c.refusal(http.StatusUnauthorized, "refused.token", "layout.lockedText")
	}
	return c.pageAlone(http.StatusUnauthorized)
}

func (c *call) pageAlone(status int) error {
	return c.renderAlone(status, "layout.alone", map[string]any{"Entering": status == http.StatusOK})
}

// renderAlone answers with a page that loads no file. It adds the style sheet to data.
func (c *call) renderAlone(status int, template string, data map[string]any) error {
	style, source, err := c.kit.InlineStyle()
	if err != nil {
		return err
	}
	c.w.Header().Set("Content-Security-Policy", closedPolicy+"; img-src data:; style-src "+source)
	data["Style"] = style
	return c.render(status, template, data)
}

// readForm limits the body, and parses a form. So no handler acts on a part of one.
func (c *call) readForm() (err error) {
	c.r.Body = http.MaxBytesReader(c.w, c.r.Body, maxBody)
	if c.r.ContentLength <= maxBody && !c.isAPI() {
		err = c.r.ParseForm()
	}
	if _, large := errors.AsType[*http.MaxBytesError](err); large || c.r.ContentLength > maxBody {
		return c.refusal(http.StatusRequestEntityTooLarge, "refused.size", "")
	}
	if err != nil {
		return c.refusal(http.StatusBadRequest, "refused.form", "", err)
	}
	return nil
}
