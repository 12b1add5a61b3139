package targets

import (
	"cmp"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
	"github.com/weft-hadoop/weft/test/cluster"
)

// target is a plugin, or a plugin with one format or setting that changes its delivery.
type target struct {
	name, plugin string
	// kind is its name in the manual's table. Targets of one kind must declare the same. It may be empty.
	kind  string
	group group
	// modes are those that it takes. It must refuse the others.
	modes []*mode
	// days says where the target keeps the value of --partition. It is empty if the target must refuse the mode oneDay.
	days plugins.PartPlace
	// isVariant says that another target of its plugin shows which modes are refused.
	isVariant bool
	// open returns a new, empty schema, database or folder.
	open func(*testing.T, *site) schema
	// hasKey says that the job names a key in each mode. lacksKey says that the source has no primary key.
	hasKey, lacksKey bool
	// foldName gives a column the usual case of the system. It is nil if names stay as they are.
	foldName func(string) string
	// lacksInstants says that the usual type of the system has no offset. It then holds the clock of the job's zone.
	lacksInstants bool
	// lacksNullLists says that the target stores an empty list in place of NULL. The summary of the run says so.
	lacksNullLists bool
	// isLocal says that place.folder has all of the target, so that a copy of that folder is a backup.
	isLocal bool
}

// schema returns the empty place with a name. The name must come from newName, because some servers have one schema for all tests.
type schema func(table string) *place

// placeOf returns the target of a source with one table or two.
func (s schema) placeOf(tables []string) *place {
	if len(tables) == 1 {
		return s(newName())
	}
	both := []*place{s(tables[0]), s(tables[1])}
	return &place{url: cmp.Or(both[0].pattern, both[0].parentURL()), flags: both[0].flags, env: both[0].env,
		read: func() ([]row, error) {
			return rowsOfTables(len(both), func(i int) ([]row, error) { return both[i].read() })
		}}
}

// place is a table, an index, a topic or a folder.
type place struct {
	url string
	// pattern names the places of many tables. It is empty if parentURL does.
	pattern    string
	flags, env []string
	// read returns the rows that a user sees; none if the place is missing. It uses no code of weft.
	read func() ([]row, error)
	// drop removes the place as its owner would. A table that weft cannot create is only emptied.
	drop func() error
	// loseLedger removes the ledger, and leaves the rows. Only the targets of losesLedger have it.
	loseLedger func() error
	// dropDay removes the rows of one day in the mode oneDay.
	dropDay func(day string) error
	// list returns the names of all objects beside the place, also hidden ones.
	list   func() ([]string, error)
	folder string
}

// parentURL names the schema, the database or the folder of the place.
func (p *place) parentURL() string { return p.url[:strings.LastIndexAny(p.url, "/.")] + "/" }

// firstValues returns the values of rows that have one column.
func firstValues(rows []row, err error) (values []string, _ error) {
	for _, r := range rows {
		values = slices.AppendSeq(values, maps.Values(r))
	}
	return values, err
}

// row has the texts of the values by their columns. NULL is missing or empty.
type row map[string]string

// group has the targets that one test plays.
type group int

const (
	databases group = iota
	simulatedDatabases
	localFiles
	remoteFolders
	hiveTables
	transactionalTables
	icebergAndHBase
	paimonTables
	paimonVariants
	clickHouseTables
	documentStores
	topics
)

var (
	modesOfFolders = []*mode{firstCopy, appending, increment, replace, syncing}
	modesOfFiles   = []*mode{firstCopy, replace, syncing}
	withoutUpsert  = []*mode{firstCopy, appending, increment, replace, syncing, cdc}
	withoutSync    = []*mode{firstCopy, appending, increment, replace}
)

const inRows, inNames = plugins.PartInRows, plugins.PartInNames

// typedFolder is the kind of the folders that can follow a log.
const typedFolder = "folder of Parquet, ORC or Avro"

// targets begins with the cheapest one, and each kind with the target that stands for it. These play the most cells.
var targets = []*target{
	{name: "sqlite", plugin: "sqlite", kind: "SQL database", group: databases, days: inRows, modes: modes, open: inSQLite, isLocal: true},
	{name: "mariadb", plugin: "mysql", kind: "SQL database", group: databases, days: inRows, modes: modes, open: inMariaDB,
		lacksInstants: true}, // its TIMESTAMP ends in 2038, so weft creates a DATETIME
	{name: "postgresql", plugin: "postgresql", kind: "SQL database", group: databases, days: inRows, modes: modes, open: inPostgres, foldName: strings.ToLower},
	{name: "oracle", plugin: "oracle", kind: "SQL database", group: simulatedDatabases, days: inRows, modes: modes, open: inOracle, foldName: strings.ToUpper},
	{name: "sqlserver", plugin: "sqlserver", kind: "SQL database", group: simulatedDatabases, days: inRows, modes: modes, open: inSQLServer},

	{name: "csv", plugin: "txtfile", kind: "folder", group: localFiles, days: inNames, modes: modesOfFolders, open: inFolder("csv"), isLocal: true},
	{name: "tsv", plugin: "txtfile", kind: "folder", group: localFiles, days: inNames, modes: modesOfFolders, open: inFolder("tsv"), isLocal: true},
	{name: "jsonl", plugin: "txtfile", kind: "folder", group: localFiles, days: inNames, modes: modesOfFolders, open: inFolder("jsonl"), isLocal: true},
	{name: "parquet", plugin: "txtfile", kind: typedFolder, group: localFiles, days: inNames, modes: withoutUpsert, open: inFolder("parquet"), isLocal: true},
	{name: "orc", plugin: "txtfile", kind: typedFolder, group: localFiles, days: inNames, modes: withoutUpsert, open: inFolder("orc"), isLocal: true, foldName: strings.ToLower},
	{name: "avro", plugin: "txtfile", kind: typedFolder, group: localFiles, days: inNames, modes: withoutUpsert, open: inFolder("avro"), isLocal: true},
	{name: "parquet-partitions", plugin: "txtfile", group: localFiles, modes: []*mode{firstCopy, appending, increment, syncing, cdc},
		isVariant: true, open: inFolder("parquet", "--column=bucket=id % 3", "--partition=bucket"), isLocal: true},
	{name: "csv-file", plugin: "txtfile", kind: "single file", group: localFiles, modes: modesOfFiles, open: inFile("csv")},
	{name: "xlsx", plugin: "txtfile", kind: "single file", group: localFiles, modes: modesOfFiles, open: inFile("xlsx"), lacksInstants: true},
	{name: "s3", plugin: "s3", kind: "folder", group: remoteFolders, days: inNames, modes: modesOfFolders, open: inBucket},
	{name: "ftp", plugin: "ftp", kind: "folder on FTP", group: remoteFolders, modes: modesOfFolders, open: onFileServer(cluster.Vsftpd)},
	{name: "sftp", plugin: "sftp", kind: "folder on SFTP", group: remoteFolders, modes: modesOfFolders, open: onFileServer(cluster.OpenSSH)},

	{name: "hdfs", plugin: "hdfs", kind: "folder", group: remoteFolders, days: inNames, modes: modesOfFolders, open: inHDFS},
	{name: "hive", plugin: "hive", kind: "Hive", group: hiveTables, days: inRows, modes: withoutUpsert, open: inHive(), lacksInstants: true, foldName: strings.ToLower},
	{name: "hive-partition", plugin: "hive", kind: "Hive", group: hiveTables, modes: withoutUpsert, open: inHive("--partition=dt=1"), lacksInstants: true, foldName: strings.ToLower},
	{name: "hive-transactional", plugin: "hive", kind: "Hive, transactional", group: transactionalTables, days: inRows, modes: withoutUpsert,
		open: inHive("--writer=create=managed", "--writer=properties.transactional=true"), lacksInstants: true, foldName: strings.ToLower},
	{name: "iceberg", plugin: "iceberg", kind: "Iceberg", group: icebergAndHBase, days: inRows, modes: withoutUpsert, open: inIceberg},
	{name: "paimon", plugin: "paimon", kind: "Paimon", group: paimonTables, days: inRows, modes: modes, open: inPaimon()},
	{name: "paimon-dynamic", plugin: "paimon", group: paimonVariants, modes: []*mode{upsert, cdc}, isVariant: true,
		open: inPaimon(`--writer=properties={"bucket": "-1", "dynamic-bucket.target-row-num": "4"}`)},
	{name: "paimon-hdfs", plugin: "paimon", group: paimonVariants, modes: []*mode{appending}, isVariant: true, open: inPaimonOnHDFS},
	{name: "paimon-s3", plugin: "paimon", group: paimonVariants, modes: []*mode{syncing}, isVariant: true, open: inPaimonOnS3},
	{name: "hbase", plugin: "hbase", kind: "HBase", group: icebergAndHBase, modes: []*mode{firstCopy, upsert, replace, syncing, cdc}, open: inHBase, hasKey: true},

	{name: "clickhouse", plugin: "clickhouse", kind: "ClickHouse", group: clickHouseTables, days: inRows, modes: withoutUpsert, lacksNullLists: true, open: inClickHouse()},
	{name: "clickhouse-presql", plugin: "clickhouse", group: clickHouseTables, modes: []*mode{appending}, isVariant: true,
		lacksNullLists: true, open: inClickHouse(`--writer=preSql=["SELECT 1"]`)},
	{name: "clickhouse-direct", plugin: "clickhouse", kind: "ClickHouse with `atLeastOnce`", group: clickHouseTables, modes: withoutSync, isVariant: true,
		lacksNullLists: true, open: inClickHouse("--writer=atLeastOnce=true")},
	{name: "mongodb", plugin: "mongodb", kind: "MongoDB without a key", group: documentStores, modes: withoutSync, isVariant: true, open: inMongoDB, lacksKey: true},
	{name: "mongodb-keys", plugin: "mongodb", kind: "MongoDB with a key", group: documentStores, modes: modes, open: inMongoDB, hasKey: true},
	{name: "elasticsearch", plugin: "elasticsearch", kind: "Elasticsearch without `--key`", group: documentStores, modes: withoutSync, isVariant: true, open: inElasticsearch},
	{name: "elasticsearch-keys", plugin: "elasticsearch", kind: "Elasticsearch with ids", group: documentStores, modes: modes, open: inElasticsearch, hasKey: true},
	{name: "kafka", plugin: "kafka", kind: "Kafka", group: topics, modes: []*mode{firstCopy, appending, increment}, open: inKafka},
}

// withoutTarget has the writers that the suite does not play, each with its reason.
var withoutTarget = map[string]string{
	"stream": "it keeps no rows",
	"print":  "it keeps no rows",
	"null":   "it keeps no rows",
	"oss":    "it is the plugin s3 with the settings of DataX",
}

func TestEachWriterIsListed(t *testing.T) {
	for _, p := range all.List(all.Needs{Printed: io.Discard}) {
		isListed := slices.ContainsFunc(targets, func(x *target) bool { return x.plugin == p.Name })
		if p.NewWriter != nil && !isListed && withoutTarget[p.Name] == "" {
			t.Errorf("the writer %s is not in the list of targets: give it a URL and a reader", p.Name)
		}
	}
}

func targetNamed(name string) *target {
	return targets[slices.IndexFunc(targets, func(x *target) bool { return x.name == name })]
}

func (x *target) takes(m *mode) bool { return slices.Contains(x.modes, m) }

func (x *target) nameOf(column string) string {
	if x.foldName == nil || column == tableColumn {
		return column
	}
	return x.foldName(column)
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
