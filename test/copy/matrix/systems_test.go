package matrix

import (
	"database/sql"
	"io"
	"path/filepath"
	"testing"

	_ "modernc.org/sqlite"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/tds"
	"github.com/weft-hadoop/weft/test/cluster/tns"
	"github.com/weft-hadoop/weft/test/rig"
)

// system is a plugin, or a plugin with one file format.
type system struct {
	name string
	// start starts the servers. They end with the test owner.
	start func(t, owner *testing.T) newStore
	// creates says that the writer creates its table.
	creates bool
}

// newStore makes an empty table, index or folder.
type newStore func(t *testing.T, name string) (writer, reader rig.Side)

var systems = []system{
	{name: "mysql", start: startMySQL},
	{name: "postgresql", start: startPostgres},
	{name: "sqlite", start: startSQLite},
	{name: "elasticsearch", start: startElasticsearch},
	{name: "oracle", start: startOracle},
	{name: "sqlserver", start: startSQLServer},
	{name: "hbase", start: startHBase},
	{name: "hive", start: startHive},
	{name: "ftp", start: remoteFiles(cluster.Vsftpd)},
	{name: "sftp", start: remoteFiles(cluster.OpenSSH)},
	{name: "text", start: localFiles("text")},
	{name: "orc", start: localFiles("orc")},
	{name: "parquet", start: localFiles("parquet")},
}

func closeWith(owner *testing.T, server io.Closer) {
	owner.Cleanup(func() { must(owner, server.Close()) })
}

func execute(t *testing.T, driver, address, statement string) {
	db, err := sql.Open(driver, address)
	must(t, err)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), statement)
	must(t, err)
}

func sqlTable(plugin, url, name, user, password string) (writer, reader rig.Side) {
	side := rig.Side{Name: plugin, Parameter: rig.Params{"url": url, "table": name, "column": columnNames(),
		"username": user, "password": password, "connectTimeout": 300}}
	return side, side
}

func startMySQL(t, owner *testing.T) newStore {
	server, err := cluster.StartMariaDB(owner.Context(), cluster.DatabaseOptions{})
	must(t, err)
	closeWith(owner, server)
	return func(t *testing.T, name string) (writer, reader rig.Side) {
		execute(t, "mysql", server.DSN(cluster.DatabaseSchema), createTable(name, `BIGINT~PRIMARY~KEY BOOLEAN INT BIGINT BIGINT~UNSIGNED FLOAT DOUBLE
			DECIMAL(30,10) VARCHAR(200) VARBINARY(200) DATE TIME(6) DATETIME(6) TIMESTAMP(6)~NULL JSON`)+" CHARSET utf8mb4")
		return sqlTable("mysql", "jdbc:mysql://"+server.Addr()+"/"+cluster.DatabaseSchema, name, "test", "test")
	}
}

func startPostgres(t, owner *testing.T) newStore {
	server, err := cluster.StartPostgres(owner.Context(), cluster.PostgresOptions{})
	must(t, err)
	closeWith(owner, server)
	return func(t *testing.T, name string) (writer, reader rig.Side) {
		must(t, server.Exec(t.Context(), "", createTable(name, `bigint~PRIMARY~KEY boolean integer bigint numeric(20) real float8
			numeric(30,10) varchar(200) bytea date time timestamp timestamptz jsonb`)))
		return sqlTable("postgresql", "jdbc:postgresql://"+server.Addr()+"/"+cluster.DatabaseSchema, name, "test", "test")
	}
}

func startSQLite(_, _ *testing.T) newStore {
	return func(t *testing.T, name string) (writer, reader rig.Side) {
		file := filepath.Join(t.TempDir(), "matrix.db")
		execute(t, "sqlite", file, createTable(name, `INTEGER~PRIMARY~KEY BOOLEAN INT BIGINT DECIMAL(20,0) FLOAT DOUBLE
			DECIMAL(30,10) TEXT BLOB DATE TIME DATETIME TIMESTAMPTZ JSON`))
		side := rig.Side{Name: "sqlite", Parameter: rig.Params{"url": "sqlite:" + file, "table": name, "column": columnNames()}}
		return side, side
	}
}

func startOracle(t, owner *testing.T) newStore {
	server, err := tns.Start(owner.Context())
	must(t, err)
	closeWith(owner, server)
	user, err := server.NewUser(t.Context())
	must(t, err)
	return func(t *testing.T, name string) (writer, reader rig.Side) {
		must(t, server.Exec(t.Context(), user, createTable(name, `NUMBER(18)~PRIMARY~KEY NUMBER(1) NUMBER(10) NUMBER(19) NUMBER(20) BINARY_FLOAT BINARY_DOUBLE
			NUMBER(30,10) VARCHAR2(200~CHAR) RAW(200) DATE VARCHAR2(20) TIMESTAMP(6) TIMESTAMP(6)~WITH~TIME~ZONE CLOB`)))
		return sqlTable("oracle", server.URL(), name, user, tns.Password)
	}
}

func startSQLServer(t, owner *testing.T) newStore {
	server, err := tds.Start(owner.Context())
	must(t, err)
	closeWith(owner, server)
	return func(t *testing.T, name string) (writer, reader rig.Side) {
		must(t, server.Exec(t.Context(), createTable(name, `bigint~PRIMARY~KEY bit int bigint decimal(20,0) real float
			decimal(30,10) nvarchar(200) varbinary(200) date time(6) datetime2(6) datetimeoffset(6) nvarchar(max)`)))
		return sqlTable("sqlserver", server.URL(), name, tds.User, tds.Password)
	}
}

func startHBase(t, owner *testing.T) newStore {
	server, err := cluster.StartHBase(owner.Context(), cluster.HBaseOptions{})
	must(t, err)
	closeWith(owner, server)
	return func(t *testing.T, name string) (writer, reader rig.Side) {
		_, err := server.CreateTable(t.Context(), name)
		must(t, err)
		cells := typedColumns("")
		for i, c := range columns {
			cells[i]["name"] = "a:" + c.name
		}
		read := rig.Params{"hbaseConfig": rig.Params{"hbase.zookeeper.quorum": server.Quorum}, "table": name, "column": cells}
		return rig.Side{Name: "hbase", Parameter: read.And(rig.Params{"rowkey": []rig.Params{{"index": 0}}})}, rig.Side{Name: "hbase", Parameter: read}
	}
}

func startHive(t, owner *testing.T) newStore {
	server, err := cluster.StartHive(owner.Context(), cluster.HiveOptions{Version: cluster.Hive3})
	must(t, err)
	closeWith(owner, server)
	return func(_ *testing.T, name string) (writer, reader rig.Side) {
		read := rig.Params{"metastore": server.MetastoreURI(), "table": name}
		return rig.Side{Name: "hive", Parameter: read.And(rig.Params{"column": typedColumns(hiveTypes)})}, rig.Side{Name: "hive", Parameter: read}
	}
}

// remoteFiles writes and reads CSV files.
func remoteFiles(kind cluster.FileServerKind) func(t, owner *testing.T) newStore {
	return func(t, owner *testing.T) newStore {
		server, err := cluster.StartFileServer(owner.Context(), kind)
		must(t, err)
		closeWith(owner, server)
		return func(t *testing.T, _ string) (writer, reader rig.Side) {
			dir, err := server.NewFolder()
			must(t, err)
			folder := rig.Params(server.Settings(dir))
			return rig.Side{Name: server.Plugin(), Parameter: folder.And(rig.Params{"column": typedColumns(hiveTypes)})},
				rig.Side{Name: server.Plugin(), Parameter: folder.And(rig.Params{"column": typedColumns("")})}
		}
	}
}

func columnNames() (names []string) {
	for _, c := range columns {
		names = append(names, c.name)
	}
	return names
}

func startElasticsearch(t, owner *testing.T) newStore {
	server, err := cluster.StartSearch(owner.Context(), cluster.OpenSearch2)
	must(t, err)
	closeWith(owner, server)
	return func(_ *testing.T, name string) (writer, reader rig.Side) {
		index := rig.Params{"address": server.Addr, "index": name}
		fields := append(typedColumns("")[:len(columns)-1], rig.Params{"name": "c_json"}) // some systems deliver JSON as a string
		return rig.Side{Name: "elasticsearch", Parameter: index.And(rig.Params{"column": columnNames(), "idColumn": []string{"id"}})},
			rig.Side{Name: "elasticsearch", Parameter: index.And(rig.Params{"column": fields})}
	}
}

const hiveTypes = "BIGINT BOOLEAN INT BIGINT DECIMAL(20,0) FLOAT DOUBLE DECIMAL(30,10) STRING BINARY DATE STRING TIMESTAMP TIMESTAMP STRING"

// localFiles uses the plugin hdfs on the local disk: values do not depend on the file system.
func localFiles(fileType string) func(t, owner *testing.T) newStore {
	return func(_, _ *testing.T) newStore {
		return func(t *testing.T, _ string) (writer, reader rig.Side) {
			read := rig.Params{"path": "file://" + t.TempDir(), "fileType": fileType, "column": typedColumns(hiveTypes)}
			write := read
			if fileType == "text" {
				read = read.And(rig.Params{"escapeChar": `\`, "escapeCrlf": true})
				write = read.And(rig.Params{"onDelimiter": "escape"})
			}
			return rig.Side{Name: "hdfs", Parameter: write}, rig.Side{Name: "hdfs", Parameter: read}
		}
	}
}
