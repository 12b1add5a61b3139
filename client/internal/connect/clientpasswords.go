package connect

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/clientlogin"
	"github.com/weft-hadoop/weft/plugins"
)

// ClientPassword returns the password that psql or mysql would use for a login; "" if there is none.
func ClientPassword(env *operation.Env, account clientlogin.Account) string {
	op := env.Begin("")
	defer op.End(new(error))
	return findClientPassword(op, account)
}

func findClientPassword(op *operation.Op, a clientlogin.Account) string {
	found, skipped := clientlogin.Find(a, op.Home(), valuesOf(op.Session))
	if skipped != "" {
		op.Warn(job.Warning{Subject: "secrets", Message: "weft does not read " + skipped + ", because others may use it", Hint: "chmod 600 " + job.ShellWord(skipped)})
	}
	if found.Origin != "" {
		op.Log.Debug("the password of "+a.User+"@"+a.Host+" is that of psql or mysql", "from", found.Origin)
	}
	return found.Password
}

// WithClientPasswords returns a copy of a native job that has the ClientPassword of each side which lacks its own. That is a
// side with an unset WEFT_SOURCE_PASSWORD or WEFT_TARGET_PASSWORD, or one that its server refuses without a password.
// Use it with WithClientTLS.
func WithClientPasswords(ctx context.Context, env *operation.Env, j *jobload.Job) *jobload.Job {
	if j.Spec.Dialect != plugins.DialectNative {
		return j
	}
	op := env.Begin("")
	defer op.End(new(error))
	with := *j
	with.Spec, with.Secrets = new(*j.Spec), map[string]string{}
	maps.Copy(with.Secrets, j.Secrets)
	for name, side := range map[string]*job.Side{"reader": &with.Spec.Reader, "writer": &with.Spec.Writer} {
		variable, given := location.PasswordVariableOf(name), jobtext.FirstText(jobtext.EditedSettings(*side, nil), "password")
		reference := "${env:" + variable + "}"
		value, isDefined := op.Getenv(variable)
		if given != "" && given != reference || value != "" || given == "" && isDefined || j.Secrets[variable] != "" {
			continue
		}
		password := findClientPassword(op, AccountOf(op, *side, j.Spec.Reader, j.Spec.Writer))
		if password == "" || given == "" && !wantsPassword(ctx, op, *side) {
			continue
		}
		with.Secrets[variable] = password
		if given == "" {
			side.Config = jobtext.EditedSettings(*side, job.Edits{"/password": json.RawMessage(strconv.Quote(reference))}).JSON()
			with.Spec.Secrets = append(slices.Clone(with.Spec.Secrets), "/"+name+"/password")
		}
	}
	return &with
}

// WithClientLogins returns an Env that also tries the ClientPassword when it tests a connection or lists its tables.
// Do not give it a URL from somebody else.
func WithClientLogins(env *operation.Env) *operation.Env {
	with := WithClientTLS(env)
	with.TriesClientPasswords = true
	return with
}

// takeClientPassword gives a location its ClientPassword, and reports whether it has got one.
func takeClientPassword(op *operation.Op, l *location.Location) bool {
	if !op.Env.TriesClientPasswords || !l.LacksPassword() {
		return false
	}
	password := findClientPassword(op, AccountOf(op, l.AsSide()))
	if password == "" {
		return false
	}
	variable := location.PasswordVariableOf(l.Side)
	op.Secrets = map[string]string{variable: password}
	l.Settings["password"] = "${env:" + variable + "}"
	return true
}

// ClientPasswordsOf returns the ClientPassword of both sides of a job, by the variable that it stands in for.
func ClientPasswordsOf(op *operation.Op, spec *job.Spec) map[string]string {
	found := map[string]string{}
	for name, side := range map[string]job.Side{"reader": spec.Reader, "writer": spec.Writer} {
		if password := findClientPassword(op, AccountOf(op, side, spec.Reader, spec.Writer)); password != "" && spec.Dialect == plugins.DialectNative {
			found[location.PasswordVariableOf(name)] = password
		}
	}
	return found
}

// wantsPassword reports whether the server of a side refuses its login as it is.
func wantsPassword(ctx context.Context, op *operation.Op, side job.Side) bool {
	var settings map[string]json.RawMessage
	p, ok := op.Registry.Reader(side.Plugin)
	if !ok || json.Unmarshal(side.Config, &settings) != nil {
		return false
	}
	maps.DeleteFunc(settings, func(key string, _ json.RawMessage) bool {
		return key != "username" && key != "database" && !jobfile.IsServerKey(p, "reader", key)
	})
	_, err := ListWith(ctx, op, "login", jobtext.Format(map[string]any{"name": side.Plugin, "parameter": settings}, ""), NoSchema, nil)
	return plugins.ReasonOf(err) == plugins.ReasonAuth
}

// AccountOf returns the account with which a side logs in. It is zero unless the side has one server of MySQL or
// PostgreSQL. all has the sides of its job.
func AccountOf(op *operation.Op, side job.Side, all ...job.Side) clientlogin.Account {
	a, isSingle := serverOf(op.Registry, side)
	if !isSingle {
		return clientlogin.Account{}
	}
	a.IsOnlyServer = !slices.ContainsFunc(all, func(other job.Side) bool {
		b, isSingle := serverOf(op.Registry, other)
		return b.System == a.System && (!isSingle || b.Host != a.Host || b.Port != a.Port)
	})
	return a
}

// serverOf returns the server and the user of a side. It knows the System also if the side has several servers, or wrong
// settings.
func serverOf(registry *plugins.Registry, side job.Side) (a clientlogin.Account, isSingle bool) {
	p, _ := registry.Reader(side.Plugin)
	if p.URLs == nil || p.URLs.Schemes[0] != clientlogin.MySQL && p.URLs.Schemes[0] != clientlogin.PostgreSQL {
		return a, false
	}
	a.System = p.URLs.Schemes[0]
	settings := jobtext.EditedSettings(side, nil)
	url := jobtext.FirstText(settings, "url")
	if host := jobtext.FirstText(settings, "host"); url == "" && host != "" {
		url = a.System + "://" + strings.TrimSuffix(host+":"+jobtext.FirstText(settings, "port"), ":") + "/"
	}
	address, err := p.URLs.Locate(plugins.URLRequest{URL: url})
	if err != nil || len(address.Servers) != 1 || settings.Get("connection") != nil || settings.At("url[1]") != nil {
		return a, false
	}
	a.Host, a.Port, _ = net.SplitHostPort(address.Servers[0]) // Locate has joined them
	if jump := jobtext.FirstText(settings, "ssh.host"); jump != "" && (a.Host == "localhost" || net.ParseIP(a.Host).IsLoopback()) {
		a.Host = jump
	}
	user, _ := address.Settings["username"].(string)
	a.User = cmp.Or(jobtext.FirstText(settings, "username"), user)
	a.Database = cmp.Or(address.Database, jobtext.FirstText(settings, "database"), a.User)
	return a, true
}
