package jobfile

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// detection says which tool a job file was written for.
type detection struct {
	dialect plugins.Dialect
	// signs are the evidence, as text for messages.
	signs []string
	// guessed says that the signs are weak or contradict each other.
	guessed bool
}

// detect compares the weights of the evidence in the file: keys that only one tool reads, and signs
// in the values. A tie means DataX, because FlinkX's keys may be leftovers of other programs.
func (l *loader) detect(root *jsontree.Node) detection {
	if l.Dialect != "" {
		return detection{dialect: l.Dialect}
	}
	if root.Get("weft") != nil {
		return detection{dialect: plugins.DialectNative}
	}
	found, weights := make(map[plugins.Dialect][]string), make(map[plugins.Dialect]int)
	for _, s := range slices.Concat([]sign{{datax, unread, l.bareVariable}, {datax, refused, namedConnection}}, l.keySigns(root), signs) {
		if text := s.find(root); text != "" {
			found[s.dialect] = append(found[s.dialect], text)
			weights[s.dialect] += s.weight
		}
	}
	if len(found) == 0 && root.At("job.setting.speed.channel") == nil {
		return detection{dialect: flinkx, guessed: true} // DataX runs no job without a speed
	}
	own, other := datax, flinkx
	if weights[flinkx] > weights[datax] {
		own, other = other, own
	}
	return detection{dialect: own, signs: found[own], guessed: weights[own] < unread || weights[own] < certainRatio*weights[other]}
}

// keySigns makes a sign of each key in the file that the tools of only one dialect read. An object
// counts once, and so does a key that every column has.
func (l *loader) keySigns(root *jsontree.Node) []sign {
	var list []sign
	counted := make(map[string]bool)
	for _, u := range l.usedKeys(root) {
		id, d, weight := u.scope.Side+" "+u.path, flinkx, unread
		isInside := counted[id[:max(strings.LastIndexByte(id, '.'), 0)]]
		if counted[id] || u.readIn(datax) == u.readIn(flinkx) {
			continue
		}
		if counted[id] = true; isInside {
			continue
		}
		if u.readIn(datax) {
			d = datax
		}
		if strings.HasPrefix(u.path, "column.") { // job editors add keys to columns
			weight = usual
		}
		list = append(list, sign{d, weight, func(*jsontree.Node) string { return strings.TrimPrefix(u.path, "job.setting.") }})
	}
	return list
}

func otherDialect(d plugins.Dialect) plugins.Dialect {
	if d == datax {
		return flinkx
	}
	return datax
}

func toolName(d plugins.Dialect) string {
	if d == datax {
		return "DataX"
	}
	return "FlinkX"
}

// certainRatio is the ratio of weights from which the dialect is certain.
const certainRatio = 2

// bareVariable finds a variable without braces, which only DataX replaces.
func (l *loader) bareVariable(*jsontree.Node) string {
	for name := range l.Params {
		if regexp.MustCompile(`\$` + regexp.QuoteMeta(name) + `\b`).Match(l.origin.Text) {
			return "$" + name
		}
	}
	return ""
}

// contentOf returns the content object, which may or may not be in a list.
func contentOf(root *jsontree.Node) *jsontree.Node {
	n := root.At("job.content")
	if n != nil && n.Kind == jsontree.Array {
		return n.At("[0]")
	}
	return n
}

// sides are the suffixes of plugin names: first in FlinkX and DataX, then in ChunJun.
var sides = map[string][2]string{"reader": {"reader", "source"}, "writer": {"writer", "sink"}}

// stemOf is a plugin's name without its side: "mysql" of mysqlreader, MysqlSource
// and mysql.
func stemOf(name, which string) string {
	name = strings.ToLower(strings.TrimSpace(name))
	for _, suffix := range sides[which] {
		if stem, ok := strings.CutSuffix(name, suffix); ok && stem != "" {
			return stem
		}
	}
	return name
}

// sign is a feature of a job file that indicates FlinkX or DataX. find returns its
// description, or "".
type sign struct {
	dialect plugins.Dialect
	weight  int
	find    func(root *jsontree.Node) string
}

// Weights of signs.
const (
	usual   = 1  // both tools accept it, but it is more common in one
	unread  = 10 // the other tool does not know it
	refused = 30 // the other tool does not run such a job
)

const (
	flinkx = plugins.DialectFlinkX
	datax  = plugins.DialectDataX
)

// signs distinguish the two tools by values; package oldkeys has their keys. Each comment names the
// source class in FlinkX 1.10 or ChunJun 1.12 (DTStack/chunjun), DataX of 2025 (alibaba/DataX), or
// Addax, a fork of DataX.
var signs = []sign{
	// The whole file, and its setting.
	{datax, refused, objectAt("job.content")},                                                          // FlinkX JobConfig: a list
	{flinkx, refused, percentage(func(p float64) bool { return p > 1 })},                               // DataX ErrorRecordChecker
	{datax, refused, transformerList},                                                                  // ChunJun has an object
	{datax, refused, pluginIn(dataxOnly)},                                                              // plugin folders of both
	{flinkx, refused, pluginIn(flinkxOnly)},                                                            // plugin folders of both
	{flinkx, refused, pluginIn(isSourceOrSink)},                                                        // ChunJun PluginUtil
	{flinkx, unread, either("dtCenterSourceId", "sourceIds", "dataSourceInfo", "customConverterType")}, // DTStack's user interface

	// Databases.
	{datax, refused, reader("", queryWithoutTable)},                 // FlinkX JdbcDataReader: wants a table
	{datax, refused, reader("", objectAt("connection"))},            // FlinkX ReaderConfig: a list
	{datax, refused, writer("", objectAt("connection"))},            // FlinkX WriterConfig: a list
	{datax, refused, reader("", sqlColumn)},                         // FlinkX QuerySqlBuilder: quotes columns
	{datax, usual, reader("", urlOf(jsontree.String))},              // both want a list, Addax does not
	{flinkx, refused, writer("", urlOf(jsontree.Array))},            // DataX OriginalConfPretreatmentUtil
	{flinkx, refused, reader("", objectColumn)},                     // DataX OriginalConfPretreatmentUtil
	{flinkx, refused, writer("", objectColumn)},                     // DataX OriginalConfPretreatmentUtil
	{flinkx, refused, writer("postgresql", keyAt("", "writeMode"))}, // DataX PostgresqlWriter
	{datax, unread, writer("", tableInStatement)},                   // DataX WriterUtil
	{datax, usual, reader("oracle", lowerCaseName)},                 // FlinkX OracleDatabaseMeta: quotes names
	{datax, usual, writer("oracle", lowerCaseName)},                 // FlinkX OracleDatabaseMeta

	// Files on HDFS.
	{flinkx, refused, writer("hdfs", longDelimiter)},                                                 // DataX HdfsWriter: one character
	{flinkx, refused, writer("hdfs", addressAsPath)},                                                 // DataX HdfsWriter: an absolute path
	{flinkx, unread, writer("hdfs", leftOut("fileName", "fileType", "writeMode", "fieldDelimiter"))}, // DataX HdfsWriter: wants all
	{flinkx, unread, writer("hdfs", valueIn("writeMode", "overwrite"))},                              // DataX HdfsWriter; Addax has it
	{datax, refused, writer("hdfs", valueIn("writeMode", "truncate", "nonconflict"))},                // FlinkX WriteMode
	{flinkx, unread, writer("hdfs", typeBeyond(dataxHiveTypes))},                                     // DataX SupportHiveDataType; Addax has more
	{flinkx, refused, reader("hdfs", typeBeyond(dataxFileTypes))},                                    // DataX DFSUtil
	{flinkx, refused, reader("hdfs", columnWithout("index", "value"))},                               // DataX HdfsReader
	{datax, refused, reader("hdfs", valueIn("fileType", "csv", "seq", "rc"))},                        // FlinkX HdfsInputFormatBuilder
	{datax, unread, reader("hdfs", keyAt("path", "[0]"))},                                            // FlinkX HdfsReader: one text
	{flinkx, unread, hadoopSetting("hadoop.user.name")},                                              // FlinkX FileSystemUtil
	{flinkx, usual, writer("hdfs", folderAsFileName)},                                                // FlinkX HdfsOutputFormat: a partition
	{datax, usual, writer("hdfs", prefixAsFileName)},                                                 // DataX HdfsWriter

	// Files on servers for FTP and SFTP.
	{datax, unread, reader("ftp", keyAt("path", "[0]"))},                             // FlinkX FtpConfig: one text
	{datax, refused, writer("ftp", valueIn("writeMode", "truncate", "nonconflict"))}, // FlinkX WriteMode
	{flinkx, refused, writer("ftp", leftOut("fileName"))},                            // DataX FtpWriter

	// Object stores.
	{datax, refused, reader("s3", keyAt("", "accessId"))},   // ChunJun S3InputFormatBuilder: wants secrettext.KeyName
	{datax, refused, writer("s3", keyAt("", "accessId"))},   // ChunJun S3OutputFormatBuilder
	{datax, refused, writer("oss", keyAt("", "accessId"))},  // DataX OssWriter
	{flinkx, refused, reader("s3", keyAt("", "secretKey"))}, // Addax S3Reader: wants accessId
	{flinkx, refused, writer("s3", keyAt("", "secretKey"))}, // Addax S3Writer

	// Generated rows.
	{flinkx, refused, reader("stream", typeBeyond(dataxStreamTypes))},     // DataX StreamReader
	{flinkx, refused, reader("stream", columnWithout("value", "random"))}, // DataX StreamReader
	{flinkx, refused, reader("stream", keyAt("sliceRecordCount", "[0]"))}, // DataX StreamReader
	{datax, unread, reader("stream", scalarAt("sliceRecordCount"))},       // FlinkX StreamReader: a list
}

// The types that DataX accepts. Others fail its jobs.
var (
	dataxHiveTypes = []string{"tinyint", "smallint", "int", "bigint", "float", "double", "timestamp", "date",
		"string", "varchar", "char", "boolean"}
	dataxFileTypes   = []string{"string", "long", "boolean", "double", "date"}
	dataxStreamTypes = []string{"string", "long", "bool", "double", "date", "bytes"}
)

// finder looks for something at one node, which may be nil.
type finder = func(n *jsontree.Node) string

// reader applies find to the reader's settings, if plugin is empty or names the reader.
// writer does the same for the writer.
func reader(plugin string, find finder) finder { return side("reader", plugin, find) }

func writer(plugin string, find finder) finder { return side("writer", plugin, find) }

func side(which, plugin string, find finder) finder {
	return func(root *jsontree.Node) string {
		n := contentOf(root).Get(which)
		name, parameter := n.Get("name"), n.Get("parameter")
		if parameter == nil || plugin != "" && (name == nil || stemOf(name.Text, which) != plugin) {
			return ""
		}
		return find(parameter)
	}
}

// either looks for keys in the settings of both sides.
func either(keys ...string) finder {
	find := keyAt("", keys...)
	return func(root *jsontree.Node) string {
		if found := reader("", find)(root); found != "" {
			return found
		}
		return writer("", find)(root)
	}
}

// lowerCaseName finds a table or column name in lower case. Oracle would rarely find it in quotes.
func lowerCaseName(n *jsontree.Node) string {
	for _, path := range []string{"connection[0].table[0]", "column[0]"} {
		if name := n.At(path); name != nil && name.Text != strings.ToUpper(name.Text) {
			return "a name in lower case"
		}
	}
	return ""
}

// hadoopSetting looks for keys in the Hadoop settings of both sides, whose names
// have dots.
func hadoopSetting(keys ...string) finder {
	return func(root *jsontree.Node) string {
		for _, side := range []string{"reader", "writer"} {
			settings := contentOf(root).At(side + ".parameter.hadoopConfig")
			for _, key := range keys {
				if settings.Get(key) != nil {
					return key
				}
			}
		}
		return ""
	}
}

// keyAt finds any of the keys below a path.
func keyAt(path string, keys ...string) finder {
	return func(n *jsontree.Node) string {
		n = n.At(path)
		for _, key := range keys {
			if n.At(key) != nil {
				return strings.TrimPrefix(jsontree.JoinPath(path, key), "job.setting.")
			}
		}
		return ""
	}
}

// objectAt finds an object at a path.
func objectAt(path string) finder {
	return func(n *jsontree.Node) string {
		if value := n.At(path); value != nil && value.Kind == jsontree.Object {
			return "an object as " + strings.TrimPrefix(path, "job.")
		}
		return ""
	}
}

func queryWithoutTable(n *jsontree.Node) string {
	if n.At("connection[0].querySql") != nil && n.At("connection[0].table") == nil {
		return "no table"
	}
	return ""
}

// tableInStatement finds @table, for which DataX puts the name of the table.
func tableInStatement(n *jsontree.Node) string {
	for _, key := range []string{"preSql", "postSql"} {
		if statements := n.Get(key); statements != nil && bytes.Contains(statements.JSON(), []byte("@table")) {
			return "@table in " + key
		}
	}
	return ""
}

// scalarAt finds a key with a scalar value.
func scalarAt(key string) finder {
	return func(n *jsontree.Node) string {
		if value := n.Get(key); value != nil && value.Scalar() && !jsontree.IsEmpty(value) {
			return key + " " + value.Text
		}
		return ""
	}
}

// valueIn finds a key with any of the values.
func valueIn(key string, values ...string) finder {
	return func(n *jsontree.Node) string {
		if value := n.Get(key); value != nil && slices.Contains(values, strings.ToLower(strings.TrimSpace(value.Text))) {
			return key + " " + value.Text
		}
		return ""
	}
}

// leftOut finds the first key that is missing or empty.
func leftOut(keys ...string) finder {
	return func(n *jsontree.Node) string {
		for _, key := range keys {
			if value := n.Get(key); value == nil || jsontree.IsEmpty(value) {
				return "no " + key
			}
		}
		return ""
	}
}

func percentage(is func(float64) bool) finder {
	return func(root *jsontree.Node) string {
		n := root.At("job.setting.errorLimit.percentage")
		if n == nil {
			return ""
		}
		if p, err := strconv.ParseFloat(n.Text, 64); err != nil || !is(p) {
			return ""
		}
		return "errorLimit.percentage " + n.Text
	}
}

func transformerList(root *jsontree.Node) string {
	if t := contentOf(root).Get("transformer"); t != nil && t.Kind == jsontree.Array {
		return "a list as transformer"
	}
	return ""
}

func pluginIn(set func(name string) bool) finder {
	return func(root *jsontree.Node) string {
		for _, side := range []string{"reader", "writer"} {
			if n := contentOf(root).At(side + ".name"); n != nil && set(strings.ToLower(strings.TrimSpace(n.Text))) {
				return n.Text
			}
		}
		return ""
	}
}

// sqlColumn finds SQL among the columns: a call, a text, a number, null, true,
// false.
func sqlColumn(n *jsontree.Node) string {
	if columns := n.Get("column"); columns != nil {
		for _, c := range columns.Items {
			if c.Kind == jsontree.String && sqlValue().MatchString(c.Text) {
				return "SQL in column"
			}
		}
	}
	return ""
}

var sqlValue = lazyregexp.New(`(?i)[('\n]|^\s*(-?[0-9.]+|null|true|false)\s*$`)

// objectColumn finds an object among the columns of a database.
func objectColumn(n *jsontree.Node) string {
	if n.At("connection.collection") != nil || n.At("connection[0].collection") != nil { // MongoDB in Addax
		return ""
	}
	if first := n.At("column[0]"); n.Get("connection") != nil && first != nil && first.Kind == jsontree.Object {
		return "an object in column"
	}
	return ""
}

func urlOf(kind jsontree.Kind) finder {
	return func(n *jsontree.Node) string {
		if url := n.At("connection[0].jdbcUrl"); url != nil && url.Kind == kind {
			return kind.String() + " as jdbcUrl"
		}
		return ""
	}
}

func longDelimiter(n *jsontree.Node) string {
	if d := n.Get("fieldDelimiter"); d != nil && len([]rune(d.Text)) > 1 && !strings.HasPrefix(d.Text, "$") { // a variable has no value yet
		return "fieldDelimiter " + strconv.Quote(d.Text)
	}
	return ""
}

func addressAsPath(n *jsontree.Node) string {
	if path := n.Get("path"); path != nil && strings.Contains(path.Text, "://") {
		return "an address as path"
	}
	return ""
}

// typeBeyond finds a column whose type is not in known.
func typeBeyond(known []string) finder {
	return func(n *jsontree.Node) string {
		if columns := n.Get("column"); columns != nil {
			for _, c := range columns.Items {
				if t := c.Get("type"); t != nil && t.Text != "" && t.Text[0] != '$' && !slices.Contains(known, strings.ToLower(strings.TrimSpace(t.Text))) {
					return "type " + t.Text
				}
			}
		}
		return ""
	}
}

// columnWithout finds a column that has none of the keys.
func columnWithout(keys ...string) finder {
	return func(n *jsontree.Node) string {
		columns := n.Get("column")
		if columns == nil {
			return ""
		}
		for _, c := range columns.Items {
			if c.Kind == jsontree.Object && !slices.ContainsFunc(keys, func(key string) bool { return c.Get(key) != nil }) {
				return "a column without " + strings.Join(keys, " and ")
			}
		}
		return ""
	}
}

func folderAsFileName(n *jsontree.Node) string { return fileName(n, true) }

func prefixAsFileName(n *jsontree.Node) string { return fileName(n, false) }

// fileName finds a fileName that looks like a folder, or one that does not.
func fileName(n *jsontree.Node, folder bool) string {
	if name := n.Get("fileName"); name != nil && name.Text != "" && strings.ContainsAny(name.Text, "=/") == folder {
		return "fileName " + name.Text
	}
	return ""
}

func isOneOf(n *jsontree.Node, values ...string) bool {
	return n != nil && slices.Contains(values, strings.ToLower(n.Text))
}

func flinkxOnly(name string) bool { return flinkxNames[name] && !dataxNames[name] }

func dataxOnly(name string) bool { return dataxNames[name] && !flinkxNames[name] }

// isSourceOrSink reports whether a plugin name has ChunJun's suffix.
func isSourceOrSink(name string) bool {
	return strings.HasSuffix(name, "source") || strings.HasSuffix(name, "sink")
}

// nameSet makes full plugin names of stems.
func nameSet(readers, writers string) map[string]bool {
	set := make(map[string]bool)
	for stem := range strings.FieldsSeq(readers) {
		set[stem+"reader"] = true
	}
	for stem := range strings.FieldsSeq(writers) {
		set[stem+"writer"] = true
	}
	return set
}

// The plugins that FlinkX (1.8 to 1.11, and ChunJun's additions) and DataX (with Addax's s3, iceberg and kafka)
// ship, for telling the dialects apart and for saying "known, not supported"
// instead of "unknown".
var (
	flinkxNames = nameSet(
		`stream mysql mysqld oracle sqlserver postgresql db2 dm gbase clickhouse polardb polardbd saphana teradata
		 greenplum kingbase phoenix phoenix5 hdfs hbase hbase2 es ftp mongodb mongodboplog kudu carbondata cassandra
		 odps kafka kafka09 kafka10 kafka11 emqx restapi binlog pgwal oraclelogminer sqlservercdc elasticsearch6
		 elasticsearch7 hbase14 http doris starrocks rocketmq s3 vertica11 inceptor arctic elasticsearch5 file gbase8s
		 gbasehk hive hive3 iceberg influxdb mysqlcdc nebula oceanbase oceanbasecdc opengauss rabbitmq redis solr socket
		 sybase upsertkafka`,
		`stream mysql oracle sqlserver postgresql db2 dm gbase clickhouse polardb saphana teradata greenplum kingbase
		 phoenix phoenix5 hdfs hive hbase hbase2 es ftp mongodb kudu carbondata cassandra odps redis kafka kafka09
		 kafka10 kafka11 emqx restapi pulsar alluxio oss elasticsearch6 elasticsearch7 hbase14 http doris starrocks
		 rabbitmq s3 upsertkafka vertica11 iceberg hudi inceptor arctic elasticsearch5 file gbase8s gbasehk hive3 influxdb
		 nebula oceanbase opengauss rocketmq selectdbcloud socket solr sybase`)
	dataxNames = nameSet(
		`cassandra clickhouse datahub doris drds ftp gaussdb gdb hbase094x hbase11x hbase11xsql hbase20xsql hdfs
		 kafka kingbasees loghub mongodb mysql obhbase oceanbasev10 odps opentsdb oracle oss ots otsstream postgresql rdbms s3
		 sqlserver starrocks stream sybase tdengine tsdb txtfile`,
		`adbmysql adbpg ads cassandra clickhouse databend datahub doris drds elasticsearch ftp gaussdb gdb hbase094x
		 hbase11x hbase11xsql hbase20xsql hdfs hologresjdbc iceberg kafka kingbasees kudu loghub milvus mongodb mysql neo4j obhbase
		 oceanbasev10 ocs odps oracle oscar oss ots postgresql rdbms s3 selectdb sqlserver starrocks stream sybase
		 tdengine tsdb txtfile`)
)
