// Package all lists the systems that weft can read and write. To add one, create a folder in
// plugins, and add a line here.
package all

import (
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/clickhouse"
	"github.com/weft-hadoop/weft/plugins/csv"
	"github.com/weft-hadoop/weft/plugins/elasticsearch"
	"github.com/weft-hadoop/weft/plugins/ftp"
	"github.com/weft-hadoop/weft/plugins/hbase"
	"github.com/weft-hadoop/weft/plugins/hdfs"
	"github.com/weft-hadoop/weft/plugins/hive"
	"github.com/weft-hadoop/weft/plugins/iceberg"
	"github.com/weft-hadoop/weft/plugins/kafka"
	"github.com/weft-hadoop/weft/plugins/mongodb"
	"github.com/weft-hadoop/weft/plugins/mysql"
	"github.com/weft-hadoop/weft/plugins/oracle"
	"github.com/weft-hadoop/weft/plugins/paimon"
	"github.com/weft-hadoop/weft/plugins/postgresql"
	"github.com/weft-hadoop/weft/plugins/s3"
	"github.com/weft-hadoop/weft/plugins/sqlite"
	"github.com/weft-hadoop/weft/plugins/sqlserver"
	"github.com/weft-hadoop/weft/plugins/stream"
)

// Needs are the services that the program provides to its plugins.
type Needs struct {
	// Files finds the file systems of a job.
	Files fsys.Find
	// HBase finds the HBase of a job.
	HBase hbaseclient.Find
	// Metastore connects to the Hive metastore of a job.
	Metastore hive.Connect
	// HiveServer opens a session of the HiveServer2 of a job.
	HiveServer hive.OpenSession
	// Printed gets the rows that the writer "stream" prints.
	Printed io.Writer
}

// List returns every plugin, in the order in which the help and the pages show them.
func List(n Needs) []plugins.Plugin {
	txtfile := csv.Txtfile(n.Files)
	hdfs.Txtfile(&txtfile, n.Files)
	return slices.Concat(
		[]plugins.Plugin{mysql.Plugin(), postgresql.Plugin(), oracle.Plugin(), sqlserver.Plugin(), sqlite.Plugin()},
		[]plugins.Plugin{clickhouse.Plugin()},
		[]plugins.Plugin{mongodb.Plugin()},
		[]plugins.Plugin{hive.Plugin(n.Files, n.Metastore, n.HiveServer)},
		[]plugins.Plugin{iceberg.Plugin(n.Files, n.Metastore)},
		[]plugins.Plugin{paimon.Plugin(n.Files, n.Metastore)},
		[]plugins.Plugin{hbase.Plugin(n.HBase)},
		[]plugins.Plugin{elasticsearch.Plugin()},
		[]plugins.Plugin{kafka.Plugin()},
		[]plugins.Plugin{hdfs.New(n.Files), csv.Plugin(n.Files), txtfile},
		s3.Plugins(n.Files),
		ftp.Plugins(n.Files),
		stream.Plugins(n.Printed),
	)
}
