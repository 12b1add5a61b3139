package sqlconn

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Resources describes the endpoint's tables, for connections that begin with the statements of session.
func (e Endpoint) Resources(session []string) (list []plugins.Resource) {
	if len(e.Targets) == 0 {
		return nil
	}
	url := e.Targets[0]
	for _, t := range e.Tables {
		p := plugins.Resource{Dataset: e.Dataset(t), Servers: e.Addresses(), Database: url.Database, Table: t.Name,
			IsFile: e.system.IsFile, IgnoresCase: e.system.IgnoresCase}
		switch {
		case p.IsFile:
			p.Database = ""
		case e.system.DatabaseIsSchema:
			p.Database = cmp.Or(t.Schema, url.Database)
		case t.Schema != "":
			p.Schemas = []string{t.Schema}
		case len(scopeStatements(url, session)) > 0:
			p.Schemas = []string{e.Scope(session)} // only the same statements choose the same schema
		case url.Schema != "":
			p.Schemas = []string{url.Schema}
		case e.system.DefaultsToUser:
			p.Schemas = []string{e.User, e.defaultSchema()}
		default:
			p.Schemas = []string{e.defaultSchema()}
		}
		list = append(list, p)
	}
	return list
}

// TableComparer compares tables of one system. It asks the name service once for each pair of servers.
type TableComparer struct {
	servers map[[2]string]bool
}

// Same reports whether two resources are one table, by their names and addresses.
func (c *TableComparer) Same(ctx context.Context, a, b plugins.Resource) bool {
	if !sameTableName(a, b) || !sameName(a, a.Database, b.Database) {
		return false
	}
	pair := [2]string{strings.Join(a.Servers, ","), strings.Join(b.Servers, ",")}
	same, isKnown := c.servers[pair]
	if isKnown {
		return same
	}
	if a.IsFile {
		same = sameFile(pair[0], pair[1])
	} else {
		same = SameServer(ctx, a.Servers, b.Servers)
	}
	if c.servers == nil {
		c.servers = map[[2]string]bool{}
	}
	c.servers[pair] = same
	return same
}

// sameName compares two names as the system of r does.
func sameName(r plugins.Resource, x, y string) bool {
	return x == y || r.IgnoresCase && strings.EqualFold(x, y)
}

// sameTableName reports whether two resources would be one table if they were in one database.
func sameTableName(a, b plugins.Resource) bool {
	sharesSchema := slices.ContainsFunc(a.Schemas, func(x string) bool {
		return slices.ContainsFunc(b.Schemas, func(y string) bool { return sameName(a, x, y) })
	})
	return a.Table != "" && sameName(a, a.Table, b.Table) && (a.Schemas == nil || sharesSchema)
}

func sameFile(a, b string) bool {
	one, err1 := os.Stat(a)
	other, err2 := os.Stat(b)
	return err1 == nil && err2 == nil && os.SameFile(one, other)
}
