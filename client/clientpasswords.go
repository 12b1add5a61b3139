package client

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/clientlogin"
	"github.com/weft-hadoop/weft/plugins"
)

// ClientPassword returns the password that psql or mysql would use for a login; "" if there is none. It reads .pgpass,
// PGPASSWORD, .my.cnf and MYSQL_PWD. Do not call it for a URL that somebody else has given.
func (c *Client) ClientPassword(p Password) string {
	op := c.begin("")
	defer op.end(new(error))
	return op.clientPassword(p.account)
}

func (op *operation) clientPassword(a clientlogin.Account) string {
	found, skipped := clientlogin.Find(a, op.Home(), func(name string) string {
		value, _ := op.Getenv(name)
		return value
	})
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
func (c *Client) WithClientPasswords(ctx context.Context, j *Job) *Job {
	if j.spec.Dialect != plugins.DialectNative {
		return j
	}
	op := c.begin("")
	defer op.end(new(error))
	with := *j
	with.spec, with.secrets = new(*j.spec), map[string]string{}
	maps.Copy(with.secrets, j.secrets)
	for name, side := range map[string]*job.Side{"reader": &with.spec.Reader, "writer": &with.spec.Writer} {
		variable, given := passwordVariable(name), firstText(editedSettings(*side, nil), "password")
		reference := "${env:" + variable + "}"
		value, isDefined := op.Getenv(variable)
		if given != "" && given != reference || value != "" || given == "" && isDefined || j.secrets[variable] != "" {
			continue
		}
		password := op.clientPassword(op.accountOf(*side, j.spec.Reader, j.spec.Writer))
		if password == "" || given == "" && !op.wantsPassword(ctx, *side) {
			continue
		}
		with.secrets[variable] = password
		if given == "" {
			side.Config = editedSettings(*side, job.Edits{"/password": json.RawMessage(strconv.Quote(reference))}).JSON()
			with.spec.Secrets = append(slices.Clone(with.spec.Secrets), "/"+name+"/password")
		}
	}
	return &with
}

// WithClientLogins returns a Client that also tries the ClientPassword when it tests a connection or lists its tables.
// Do not give it a URL from somebody else.
func (c *Client) WithClientLogins() *Client {
	with := *c
	with.triesClientPasswords = true
	return &with
}

// takeClientPassword gives a location its ClientPassword, and reports whether it has got one.
func (op *operation) takeClientPassword(l *location) bool {
	if !op.client.triesClientPasswords || !l.lacksPassword() {
		return false
	}
	password := op.clientPassword(op.accountOf(l.asSide()))
	if password == "" {
		return false
	}
	variable := passwordVariable(l.side)
	op.Secrets = map[string]string{variable: password}
	l.Settings["password"] = "${env:" + variable + "}"
	return true
}

// clientPasswordsOf returns the ClientPassword of both sides of a job, by the variable that it stands in for.
func (op *operation) clientPasswordsOf(spec *job.Spec) map[string]string {
	found := map[string]string{}
	for name, side := range map[string]job.Side{"reader": spec.Reader, "writer": spec.Writer} {
		if password := op.clientPassword(op.accountOf(side, spec.Reader, spec.Writer)); password != "" && spec.Dialect == plugins.DialectNative {
			found[passwordVariable(name)] = password
		}
	}
	return found
}

// wantsPassword reports whether the server of a side refuses its login as it is.
func (op *operation) wantsPassword(ctx context.Context, side job.Side) bool {
	var settings map[string]json.RawMessage
	p, ok := op.Registry.Reader(side.Plugin)
	if !ok || json.Unmarshal(side.Config, &settings) != nil {
		return false
	}
	maps.DeleteFunc(settings, func(key string, _ json.RawMessage) bool {
		return key != "username" && key != "database" && !jobfile.IsServerKey(p, "reader", key)
	})
	_, err := op.listWith(ctx, "login", jobText(map[string]any{"name": side.Plugin, "parameter": settings}, ""), noSchema, nil)
	return plugins.ReasonOf(err) == plugins.ReasonAuth
}

// accountOf returns the zero value unless a side has one server of MySQL or PostgreSQL. all has the sides of its job.
func (op *operation) accountOf(side job.Side, all ...job.Side) clientlogin.Account {
	a, isSingle := op.serverOf(side)
	if !isSingle {
		return clientlogin.Account{}
	}
	a.IsOnlyServer = !slices.ContainsFunc(all, func(other job.Side) bool {
		b, isSingle := op.serverOf(other)
		return b.System == a.System && (!isSingle || b.Host != a.Host || b.Port != a.Port)
	})
	return a
}

// serverOf knows the System also if the side has several servers, or wrong settings.
func (op *operation) serverOf(side job.Side) (a clientlogin.Account, isSingle bool) {
	p, _ := op.Registry.Reader(side.Plugin)
	if p.URLs == nil || p.URLs.Schemes[0] != clientlogin.MySQL && p.URLs.Schemes[0] != clientlogin.PostgreSQL {
		return a, false
	}
	a.System = p.URLs.Schemes[0]
	settings := editedSettings(side, nil)
	url := firstText(settings, "url")
	if host := firstText(settings, "host"); url == "" && host != "" {
		url = a.System + "://" + strings.TrimSuffix(host+":"+firstText(settings, "port"), ":") + "/"
	}
	address, err := p.URLs.Locate(plugins.URLRequest{URL: url})
	if err != nil || len(address.Servers) != 1 || settings.Get("connection") != nil || settings.At("url[1]") != nil {
		return a, false
	}
	a.Host, a.Port, _ = net.SplitHostPort(address.Servers[0]) // Locate has joined them
	if jump := firstText(settings, "ssh.host"); jump != "" && (a.Host == "localhost" || net.ParseIP(a.Host).IsLoopback()) {
		a.Host = jump
	}
	user, _ := address.Settings["username"].(string)
	a.User = cmp.Or(firstText(settings, "username"), user)
	a.Database = cmp.Or(address.Database, firstText(settings, "database"), a.User)
	return a, true
}

// asSide returns the settings of a location with those of its connection.
func (l *location) asSide() job.Side {
	settings := plugins.Settings{"url": l.connection.URL}
	maps.Copy(settings, l.connection.Settings())
	maps.Copy(settings, l.Settings)
	return job.Side{Plugin: l.plugin.Name, Config: json.RawMessage(jobText(settings, ""))}
}

func sidesOf(locations []*location) (sides []job.Side) {
	for _, l := range locations {
		sides = append(sides, l.asSide())
	}
	return sides
}
