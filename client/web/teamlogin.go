package web

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
)

const (
	// sessionCookie has a prefix with which a browser accepts it only over TLS, and only from this host. See teamServer.cookie.
	sessionCookie = "__Host-weft"
	maxLoginBytes = 8 << 10
	// strangerDeadline limits the body of a request without a login.
	strangerDeadline = 30 * time.Second
)

// userKey is the key of the accounts.User in the context of a request.
type userKey struct{}

// serveTeam checks a request to the server of a team, and passes it to its route.
func (c *call) serveTeam() (err error) {
	deadlines := http.NewResponseController(c.w)
	_ = deadlines.SetReadDeadline(time.Now().Add(strangerDeadline)) // only the recorder of a test has no deadlines
	switch {
	case c.r.URL.Path == healthPath:
		return c.health()
	case !strings.EqualFold((&url.URL{Host: c.r.Host}).Hostname(), c.team.host) && c.r.URL.Path != metricsPath: // that needs a token
		http.Error(c.w, "weft ui answers only under the host name of its --url. A proxy must pass the header Host on.", http.StatusMisdirectedRequest)
		return nil
	case isForeign(c.r, c.team.origin) && !isFollowedLink(c.r):
		return c.refusal(http.StatusForbidden, "refused.origin", "team.originHint", c.team.origin)
	case c.r.URL.Path == loginPath && c.r.Method == http.MethodPost:
		return c.checkPassword()
	case c.r.URL.Path == loginPath:
		return c.loginPage(http.StatusOK, "/", "")
	}
	if c.user, err = c.identify(); err != nil {
		return c.askForLogin(err)
	}
	_ = deadlines.SetReadDeadline(time.Time{}) // see above
	if err := c.readForm(); err != nil {
		return err
	}
	c.mux.ServeHTTP(c.w, c.r.WithContext(context.WithValue(c.ctx, userKey{}, c.user)))
	return nil
}

// isFollowedLink reports whether a person opens a page, as from a chat. That changes nothing, and the other site cannot read it.
func isFollowedLink(r *http.Request) bool {
	return r.Method == http.MethodGet && r.Header.Get("Sec-Fetch-Mode") == "navigate" && r.Header.Get("Sec-Fetch-Dest") == "document"
}

// identify takes a token for the API, and a session for all else.
func (c *call) identify() (accounts.User, error) {
	if c.isAPI() {
		return c.team.accounts.UserOfToken(c.bearerToken())
	}
	return c.team.sessions.UserOf(c.sessionSecret())
}

func (c *call) sessionSecret() string {
	cookie, err := c.r.Cookie(c.team.cookie)
	if err != nil {
		return ""
	}
	return cookie.Value
}

func (c *call) askForLogin(why error) error {
	status, message := http.StatusUnauthorized, ""
	c.logRefusal(why)
	if !errors.Is(why, accounts.ErrDenied) {
		c.team.OnProblem(fmt.Errorf("check a login: %w", why))
		status = http.StatusServiceUnavailable
		message = c.text("login.unavailable")
	}
	switch {
	case !c.isAPI() && !c.isFragment():
		return c.loginPage(status, c.ownAddress(), message)
	case message != "":
		return c.refusal(status, "login.unavailable", "")
	case c.isAPI():
		c.w.Header().Set("WWW-Authenticate", "Bearer")
		return c.refusal(status, "refused.token", "login.bearerHint")
	}
	return c.refusal(status, "login.ended", "login.endedHint")
}

// logRefusal tells the log of the server why the directory has refused a user. It returns that reason, or "" for another error.
func (c *call) logRefusal(err error) string {
	refusal, isRefusal := errors.AsType[*accounts.RefusalError](err)
	if !isRefusal {
		return ""
	}
	c.team.OnProblem(refusal)
	return refusal.Reason
}

// waitMessage sets the header Retry-After, and returns the same for a person.
func (c *call) waitMessage(refused *accounts.WaitError) string {
	seconds := int(refused.Wait/time.Second) + 1
	c.w.Header().Set("Retry-After", strconv.Itoa(seconds))
	return c.text("login.wait", seconds)
}

// loginPage shows the form, with the name of a login that has just failed. back is the page that follows it.
func (c *call) loginPage(status int, back, message string) error {
	name := ""
	if c.r.URL.Path == loginPath {
		name = c.r.PostForm.Get("name")
	}
	return c.renderAlone(status, "login", map[string]any{"Back": back, "Message": message, "Name": name})
}

func (c *call) checkPassword() error {
	c.r.Body = http.MaxBytesReader(c.w, c.r.Body, maxLoginBytes)
	if c.r.ParseForm() != nil {
		return c.loginPage(http.StatusBadRequest, "/", c.text("login.wrong"))
	}
	form := c.r.PostForm
	back := localAddress(form.Get("back"))
	secret, user, err := c.team.sessions.Login(c.ctx, form.Get("name"), form.Get("password"), c.clientAddress())
	if refused, isRefused := errors.AsType[*accounts.WaitError](err); isRefused { // it is not recorded, or anybody could fill the disk
		return c.loginPage(http.StatusTooManyRequests, back, c.waitMessage(refused))
	}
	entry := audit.Entry{Event: audit.Login, User: user.Name, Address: c.clientAddress()}
	if err != nil {
		entry.Event, entry.Subject = audit.FailedLogin, c.logRefusal(err)
	}
	if err := c.team.audit.Add(entry); err != nil {
		return c.askForLogin(err)
	}
	if errors.Is(err, accounts.ErrDenied) {
		return c.loginPage(http.StatusUnauthorized, back, c.text("login.wrong"))
	}
	if err != nil {
		return c.askForLogin(err)
	}
	c.setSession(secret, accounts.SessionLife)
	return c.redirect(back)
}

// setSession sends the cookie of a login. It is SameSite=Lax, because people share links to pages in chats. That is safe,
// because GET changes nothing.
func (c *call) setSession(secret string, life time.Duration) {
	http.SetCookie(c.w, &http.Cookie{Name: c.team.cookie, Value: secret, Path: "/", MaxAge: int(life / time.Second),
		Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode})
}

func (c *call) logout() error {
	c.team.sessions.Logout(c.sessionSecret())
	c.setSession("", -time.Second)
	if err := c.record(audit.Logout, ""); err != nil {
		return err
	}
	return c.redirect(loginPath)
}

// clientAddress trusts only the last entry of X-Forwarded-For, which the proxy has added. Some proxies add a port to it.
func (c *call) clientAddress() string {
	if c.team.BehindProxy {
		list := strings.Join(c.r.Header.Values("X-Forwarded-For"), ",")
		last := strings.TrimSpace(list[strings.LastIndexByte(list, ',')+1:])
		if host, _, err := net.SplitHostPort(last); err == nil {
			last = host
		}
		ip := net.ParseIP(strings.Trim(last, "[]"))
		if ip != nil {
			return ip.String()
		}
	}
	host, _, _ := net.SplitHostPort(c.r.RemoteAddr) // the server has set it
	return host
}
