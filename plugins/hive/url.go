package hive

import (
	"cmp"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

var urls = &plugins.URLs{Schemes: []string{"hive", "jdbc:hive2"}, Example: "hive://database/table, or hive://metastore:9083/database/table",
	ServerKeys: []string{"metastore", "jdbcUrl", "defaultFS", "hadoopConfig"}, Locate: locate}

// locate reads hive://database/table. A JDBC URL names HiveServer2 and the database, and the metastore is the site's.
func locate(r plugins.URLRequest) (a plugins.Address, err error) {
	a.Settings = plugins.Settings{}
	text := r.URL
	if strings.HasPrefix(strings.ToLower(text), "jdbc:") {
		base, _, _ := strings.Cut(strings.NewReplacer("?", ";", "#", ";").Replace(text), ";")
		u, err := naming.ParseURL(base, "")
		if err != nil {
			return a, err
		}
		database := cmp.Or(strings.Trim(u.Path, "/"), "default")
		if strings.Contains(database, "/") {
			return a, errors.New("a JDBC URL of Hive cannot name a table")
		}
		a.Settings["jdbcUrl"], text = r.URL, "hive://"+database
	}
	servers, database, table, err := naming.InCatalogue(text, r.Path)
	if err != nil {
		return a, err
	}
	if servers != "" {
		a.Settings["metastore"] = "thrift://" + strings.ReplaceAll(servers, ",", ",thrift://")
	}
	if before, after, found := strings.Cut(database, "."); found && table == "" {
		database, table = before, after
	}
	if a.Database, a.Table = database, table; database != "" {
		a.Settings["database"] = database
	}
	if name := cmp.Or(table, r.Table); name != "" {
		a.Settings["table"] = name
	}
	if r.Writes {
		if a.Format = cmp.Or(r.Format, "orc"); r.Format != "" {
			a.Settings["fileType"] = r.Format
		}
		a.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: {"writeMode": "nonConflict"}, plugins.LoadAppend: nil,
			plugins.LoadReplace: {"writeMode": "overwrite"}, plugins.LoadSync: {"writeMode": "sync"}}
	}
	return a, nil
}
