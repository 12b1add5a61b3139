package client

import (
	"context"
	"maps"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/plugins"
)

// lacksPassword reports whether the location has an account, but neither a password nor a key.
func (l *location) lacksPassword() bool {
	for _, settings := range []plugins.Settings{l.Settings, l.connection.Settings()} {
		for key := range settings {
			if jobfile.IsSecretKey(l.plugin, l.side, key) {
				return false
			}
		}
	}
	return l.Login != ""
}

// login names the account. A setting overrides the user of the URL.
func (l *location) login() string {
	for _, settings := range []map[string]any{l.Settings, l.connection.Parameter} {
		if user, ok := settings["username"].(string); ok {
			return user + "@" + l.Login[strings.LastIndexByte(l.Login, '@')+1:]
		}
	}
	return l.Login
}

// passwordVariable names the environment variable with the password of the location.
func (l *location) passwordVariable() string {
	if l.hasOtherPassword == (l.side == "reader") {
		return passwordVariable("writer")
	}
	return passwordVariable("reader")
}

// noSchema has no tables, so listing it costs only the login.
const noSchema = "_weft_login"

// findPassword reports whether a location needs a password from the environment. An empty variable says that it does not.
// all has the locations of the job.
func (op *operation) findPassword(ctx context.Context, l *location, params map[string]string, all ...*location) (_ Password, isNeeded bool) {
	p := Password{Login: l.login(), Variable: l.passwordVariable(), account: op.accountOf(l.asSide(), sidesOf(all)...)}
	value, isDefined := op.Getenv(p.Variable)
	if p.IsSet = value != ""; isDefined || !l.MayLackPassword {
		return p, p.IsSet || !isDefined
	}
	login := *l
	login.side, login.Settings = "reader", maps.Clone(l.Settings)
	maps.DeleteFunc(login.Settings, func(key string, _ any) bool {
		return key != "username" && key != "database" && !jobfile.IsServerKey(l.plugin, l.side, key)
	})
	_, err := op.listTables(ctx, &login, noSchema, params)
	if !isLoggedIn(err) && plugins.ReasonOf(err) != plugins.ReasonAuth {
		p.Err = publicError(err, op.Mask)
	}
	return p, !isLoggedIn(err)
}

// isLoggedIn reports whether the result of listing noSchema shows that the server has accepted the login.
func isLoggedIn(err error) bool {
	reason := plugins.ReasonOf(err)
	return err == nil || reason == plugins.ReasonNotFound || reason == plugins.ReasonPermission
}
