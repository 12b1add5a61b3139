package location

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/plugins"
)

// PasswordVariableOf names the environment variable with the password of a side.
func PasswordVariableOf(side string) string {
	return "WEFT_" + strings.ToUpper(Role(side)) + "_PASSWORD"
}

// LacksPassword reports whether the location has an account, but neither a password nor a key.
func (l *Location) LacksPassword() bool {
	for _, settings := range []plugins.Settings{l.Settings, l.Connection.Settings()} {
		for key := range settings {
			if jobfile.IsSecretKey(l.Provider, l.Side, key) {
				return false
			}
		}
	}
	return l.Login != ""
}

// Account names the account. A setting overrides the user of the URL.
func (l *Location) Account() string {
	for _, settings := range []map[string]any{l.Settings, l.Connection.Parameter} {
		if user, ok := settings["username"].(string); ok {
			return user + "@" + l.Login[strings.LastIndexByte(l.Login, '@')+1:]
		}
	}
	return l.Login
}

// PasswordVariable names the environment variable with the password of the location.
func (l *Location) PasswordVariable() string {
	if l.HasOtherPassword == (l.Side == "reader") {
		return PasswordVariableOf("writer")
	}
	return PasswordVariableOf("reader")
}

// ExplainLogin adds a hint to the error of a login without a password.
func (l *Location) ExplainLogin(err error) error {
	if plugins.ReasonOf(err) != plugins.ReasonAuth || !l.LacksPassword() {
		return err
	}
	hint := "put the password into " + PasswordVariableOf(l.Side)
	if l.Name != "" {
		hint = `the connection has no "password"`
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonAuth, Hint: hint, Err: err}
}
