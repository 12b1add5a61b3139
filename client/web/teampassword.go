package web

import (
	"errors"
	"net/http"

	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
)

func passwordRoutes() []urlRoute {
	return []urlRoute{
		{"GET /password", viewers, shows, func(c *call) error { return c.passwordPage(http.StatusOK, "") }},
		{"POST /password", viewers, edits, (*call).changePassword},
	}
}

// passwordPage shows the form for the user's own password. It sends a user of LDAP to the directory.
func (c *call) passwordPage(status int, message string) error {
	data := map[string]any{"Name": c.user.Name, "Message": message, "Shortest": accounts.ShortestPassword, "Elsewhere": "",
		"IsLocal": c.team.sessions.IsLocal(c.sessionSecret()), "IsChanged": c.r.URL.Query().Has("changed")}
	if c.team.directory != nil {
		data["Elsewhere"] = c.team.directory.PasswordPage
	}
	return c.pageWithStatus(status, view{Title: c.text("password.title"), Section: "password", Template: "password", Data: data})
}

func (c *call) changePassword() error {
	next := c.r.PostFormValue("new")
	if !c.team.sessions.IsLocal(c.sessionSecret()) {
		return c.refusePassword(http.StatusConflict, "")
	}
	if next != c.r.PostFormValue("repeated") {
		return c.refusePassword(http.StatusBadRequest, c.text("password.differs"))
	}
	secret, err := c.team.sessions.ChangePassword(c.ctx, c.sessionSecret(), c.r.PostFormValue("old"), next, c.clientAddress())
	refused, mustWait := errors.AsType[*accounts.WaitError](err)
	switch {
	case mustWait:
		return c.refusePassword(http.StatusTooManyRequests, c.waitMessage(refused))
	case errors.Is(err, accounts.ErrLength):
		return c.refusePassword(http.StatusBadRequest, c.text("password.length", accounts.ShortestPassword))
	case errors.Is(err, accounts.ErrDenied):
		return c.refusePassword(http.StatusBadRequest, c.text("password.wrong"))
	case err != nil:
		return err
	}
	c.setSession(secret, accounts.SessionLife)
	return c.redirect("/password?changed")
}

// refusePassword records the failure, and shows the form again.
func (c *call) refusePassword(status int, message string) error {
	if err := c.record(audit.Failure, ""); err != nil {
		return err
	}
	return c.passwordPage(status, message)
}
