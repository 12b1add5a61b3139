package web

import (
	"context"
	"encoding/json"
	"html/template"
	"io"
	"net/http"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/internal/ui/page"
)

// call is one request with its answer.
type call struct {
	*Server
	w    http.ResponseWriter
	r    *http.Request
	ctx  context.Context // ends when the browser gives up
	lang page.Language
	// user has no role before the login. Without a team it is an editor without a name.
	user accounts.User
	// savesForStart says that the user starts the job right after its save, which therefore only ends its follower.
	savesForStart bool
}

func (s *Server) newCall(w http.ResponseWriter, r *http.Request) *call {
	user, _ := r.Context().Value(userKey{}).(accounts.User)
	if s.team == nil {
		user.Role = editors
	}
	return &call{Server: s, w: w, r: r, ctx: r.Context(), lang: languageOf(r), user: user}
}

// text returns a text of the catalogue in the user's language.
func (c *call) text(key string, args ...any) string { return c.kit.Text(c.lang, key, args...) }

// isFragment reports whether ui.js has sent the request.
func (c *call) isFragment() bool { return c.r.Header.Get("Weft-Fragment") != "" }

// isAPI reports whether the request is one of a program, which has a token.
func (c *call) isAPI() bool {
	return strings.HasPrefix(c.r.URL.Path, "/api/") || c.team != nil && c.r.URL.Path == metricsPath
}

// view is a whole page.
type view struct {
	Title    string
	Section  string // of the navigation: home, jobs, runs or connections
	Template string
	Data     any
	Scripts  []string // files in scripts, beside ui.js
	Wide     bool     // use the whole window
}

// page answers with a view in the layout.
func (c *call) page(v view) error { return c.pageWithStatus(http.StatusOK, v) }

func (c *call) pageWithStatus(status int, v view) error {
	body, err := c.kit.Render(c.lang, v.Template, v.Data)
	if err != nil {
		return err
	}
	return c.render(status, "layout", struct {
		view
		Body        template.HTML
		Theme, Path string
		User        accounts.User
		rights
	}{v, body, themeOf(c.r), c.ownAddress(), c.user, c.rights()})
}

// ownAddress returns the address to which a form can lead back.
func (c *call) ownAddress() string {
	if c.r.Method != http.MethodGet {
		return "/"
	}
	return c.r.URL.RequestURI()
}

// localAddress replaces an address that could lead to another site by the first page.
func localAddress(address string) string {
	if !strings.HasPrefix(address, "/") || strings.HasPrefix(address, "//") || strings.ContainsAny(address, "\\\t\r\n") {
		return "/"
	}
	return address
}

// fragment answers with one template.
func (c *call) fragment(name string, data any) error { return c.render(http.StatusOK, name, data) }

func (c *call) render(status int, name string, data any) error {
	html, err := c.kit.Render(c.lang, name, data)
	if err != nil {
		return err
	}
	c.send(status, "text/html; charset=utf-8", string(html))
	return nil
}

// json answers with a value as JSON.
func (c *call) json(status int, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	c.send(status, "application/json", string(text)+"\n")
	return nil
}

func (c *call) send(status int, contentType, body string) {
	c.w.Header().Set("Content-Type", contentType)
	c.w.WriteHeader(status)
	_, _ = io.WriteString(c.w, body) // it only fails if the browser has gone
}

// redirect sends the browser to another page, also if it has asked for a fragment.
func (c *call) redirect(path string) error {
	if c.isFragment() {
		c.w.Header().Set("Weft-Location", path)
		return nil
	}
	http.Redirect(c.w, c.r, path, http.StatusSeeOther)
	return nil
}
