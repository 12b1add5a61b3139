package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/internal/support/clientlogin"
)

// Password is one that the job of a copy needs.
type Password struct {
	// Login names the account, and Variable the environment variable that the job reads. IsSet says that it has a value.
	Login, Variable string
	IsSet           bool
	// Err is set if the server did not answer, so that it is unknown whether it wants a password.
	Err error

	account clientlogin.Account
}

// ClientPassword returns the password that psql or mysql would use for a login; "" if there is none. It reads .pgpass,
// PGPASSWORD, .my.cnf and MYSQL_PWD. Do not call it for a URL that somebody else has given. Use it with WithClientTLS.
func (c *Client) ClientPassword(p Password) string {
	return connect.ClientPassword(c.env, p.account)
}

// WithClientPasswords returns a copy of a native job that has the ClientPassword of each side which lacks its own. That is a
// side with an unset WEFT_SOURCE_PASSWORD or WEFT_TARGET_PASSWORD, or one that its server refuses without a password.
// Use it with WithClientTLS.
func (c *Client) WithClientPasswords(ctx context.Context, j *Job) *Job {
	return publicJob(connect.WithClientPasswords(ctx, c.env, j.internal()))
}

// WithClientLogins returns a Client that also tries the ClientPassword when it tests a connection or lists its tables.
// Do not give it a URL from somebody else.
func (c *Client) WithClientLogins() *Client {
	return &Client{connect.WithClientLogins(c.env)}
}

// WithClientTLS returns a Client that obeys what psql and mysql demand of TLS, as by PGSSLMODE or ssl-ca in .my.cnf, in
// each login that has no password of its own. It also presents their certificate, so do not give it a URL from somebody else.
func (c *Client) WithClientTLS() *Client {
	return &Client{connect.WithClientTLS(c.env)}
}

func publicPassword(v connect.Password) Password {
	return Password{Login: v.Login, Variable: v.Variable, IsSet: v.IsSet, Err: exported(v.Err), account: v.Account}
}

// internalAsker converts the function AskPasswords of some options. nil stays nil.
func internalAsker(ask func(context.Context, []Password) (map[string]string, error)) connect.Asker {
	if ask == nil {
		return nil
	}
	return func(ctx context.Context, needed []connect.Password) (map[string]string, error) {
		return ask(ctx, convertAll(needed, publicPassword))
	}
}
