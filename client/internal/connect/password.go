package connect

import (
	"context"
	"maps"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/support/clientlogin"
	"github.com/weft-hadoop/weft/plugins"
)

// Password is one that the job of a copy needs.
type Password struct {
	// Login names the account, and Variable the environment variable that the job reads. IsSet says that it has a value.
	Login, Variable string
	IsSet           bool
	// Err is set if the server did not answer, so that it is unknown whether it wants a password.
	Err error

	Account clientlogin.Account
}

// Asker returns the passwords that the environment lacks, by their variables.
type Asker func(context.Context, []Password) (map[string]string, error)

// NoSchema has no tables, so listing it costs only the login.
const NoSchema = "_weft_login"

// FindPassword reports whether a location needs a password from the environment. An empty variable says that it does not.
// all has the locations of the job.
func FindPassword(ctx context.Context, op *operation.Op, l *location.Location, params map[string]string, all ...*location.Location) (_ Password, isNeeded bool) {
	p := Password{Login: l.Account(), Variable: l.PasswordVariable(), Account: AccountOf(op, l.AsSide(), location.SidesOf(all)...)}
	value, isDefined := op.Getenv(p.Variable)
	p.IsSet = value != ""
	if isDefined || !l.MayLackPassword {
		return p, p.IsSet || !isDefined
	}
	login := *l
	login.Side, login.Settings = "reader", maps.Clone(l.Settings)
	maps.DeleteFunc(login.Settings, func(key string, _ any) bool {
		return key != "username" && key != "database" && !jobfile.IsServerKey(l.Provider, l.Side, key)
	})
	_, err := ListTables(ctx, op, &login, NoSchema, params)
	if !IsLoggedIn(err) && plugins.ReasonOf(err) != plugins.ReasonAuth {
		p.Err = apierror.From(err, op.Mask)
	}
	return p, !IsLoggedIn(err)
}

// IsLoggedIn reports whether the result of listing NoSchema shows that the server has accepted the login.
func IsLoggedIn(err error) bool {
	reason := plugins.ReasonOf(err)
	return err == nil || reason == plugins.ReasonNotFound || reason == plugins.ReasonPermission
}
