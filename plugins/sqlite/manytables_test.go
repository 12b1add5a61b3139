package sqlite

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func TestManyTables(t *testing.T) {
	f := newFile(t, "CREATE VIEW v AS SELECT 1", createCheckpoints(sqlconfig.CheckpointTable))
	names := append(plugintest.AwkwardNames(), "sqliteish")
	for i, name := range names {
		f.exec("CREATE TABLE "+quotes.Quote(name)+" (id INTEGER PRIMARY KEY AUTOINCREMENT)", fmt.Sprintf("INSERT INTO %s VALUES (%d)", quotes.Quote(name), i))
	}
	settings := `{"url": "jdbc:sqlite:` + f.path + `"}`
	plugintest.Run(t, plugintest.Suite{Tables: &plugintest.Tables{Plugin: Plugin(), Dialect: plugins.DialectNative, Reader: settings, Writer: settings, Names: names}})
}
