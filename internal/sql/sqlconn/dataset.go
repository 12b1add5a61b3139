package sqlconn

import (
	"cmp"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Dataset names a table of the endpoint by the conventions of OpenLineage. Several addresses count as the first one,
// and a table without a schema is in the usual default schema.
func (e Endpoint) Dataset(t Table) plugins.Dataset {
	if len(e.Targets) == 0 || len(e.Targets[0].Addresses) == 0 {
		return plugins.Dataset{Namespace: e.system, Name: t.String()}
	}
	at := e.Targets[0]
	scheme, address, schema := e.system, strings.ToLower(at.Addresses[0]), cmp.Or(t.Schema, at.Schema)
	parts := []string{cmp.Or(schema, at.Database)}
	switch e.system {
	case "postgresql":
		scheme, parts = "postgres", []string{cmp.Or(at.Database, e.User), cmp.Or(schema, "public")}
	case "sqlserver":
		scheme, parts = "mssql", []string{at.Database, cmp.Or(schema, "dbo")}
	case "oracle":
		parts = []string{at.Database, cmp.Or(schema, strings.ToUpper(e.User))}
	case "sqlite":
		file, err := filepath.Abs(at.Addresses[0])
		if err != nil {
			file = at.Addresses[0]
		}
		address, parts = file, nil
	}
	return plugins.Dataset{Namespace: scheme + "://" + address, Name: strings.TrimPrefix(strings.Join(append(parts, t.Name), "."), ".")}
}
