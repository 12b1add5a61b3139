package job

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/job/jsontree"
	"github.com/weft-hadoop/weft/internal/lazyregexp"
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

// detect compares the weights of the signs in the file. A tie means DataX, because FlinkX's
// signs may be leftovers of other programs. A file without signs is read as FlinkX.
func (l *loader) detect(root *jsontree.Node) detection {
	if l.Dialect != "" {
		return detection{dialect: l.Dialect}
	}
	if root.Get("weft") != nil {
		return detection{dialect: plugins.DialectNative}
	}
	found, weights := make(map[plugins.Dialect][]string), make(map[plugins.Dialect]int)
	for _, s := range append([]sign{{datax, unread, l.bareVariable}}, signs...) {
		if text := s.find(root); text != "" {
			found[s.dialect] = append(found[s.dialect], text)
			weights[s.dialect] += s.weight
		}
	}
	own, other := flinkx, datax
	if weights[datax] > 0 && weights[datax] >= weights[flinkx] {
		own, other = datax, flinkx
	}
	return detection{dialect: own, signs: found[own], guessed: weights[own] < unread || weights[own] < certainRatio*weights[other]}
}

// certainRatio is the ratio of weights from which the dialect is certain.
const certainRatio = 2

// bareVariable finds a variable without braces, which only DataX replaces.
func (l *loader) bareVariable(*jsontree.Node) string {
	for name := range l.Params {
		if regexp.MustCompile(`\$` + regexp.QuoteMeta(name) + `\b`).Match(l.origin.text) {
			return "$" + name
		}
	}
	return ""
}

// reportGuess reports a guessed dialect, what the other one would change in this job, and how
// to choose.
func (l *loader) reportGuess(root *jsontree.Node) []issue {
	if !l.detection.guessed || contentOf(root) == nil {
		return nil
	}
	own, other := "FlinkX", "DataX"
	if l.Dialect == datax {
		own, other = other, own
	}
	text := "read by the rules of " + own + ", since "
	if len(l.detection.signs) > 0 {
		text += "it has " + strings.Join(l.detection.signs, ", ")
	} else {
		text += "nothing in the file belongs to one tool alone"
	}
	at, severity := noPlace, plugins.Note
	var changes []string
	if name := contentOf(root).At("writer.parameter.fileName"); name != nil && name.Text != "" && stemOf(l.spec.Writer.Plugin, "writer") == "hdfs" {
		at, severity = whole(name), plugins.Warn
		changes = append(changes, "fileName is the beginning of file names for DataX, a folder below path for FlinkX")
	}
	limit := root.At("job.setting.errorLimit")
	if limit == nil {
		changes = append(changes, "without errorLimit DataX tolerates every dirty row, FlinkX none")
	} else if percent := limit.Get("percentage"); percent != nil && percent.Text != "0" && limit.Get("record") == nil {
		changes = append(changes, "errorLimit.percentage is a fraction for DataX, percent for FlinkX")
	}
	if len(changes) > 0 {
		text += ". " + other + " has other rules: " + strings.Join(changes, "; ")
	}
	return []issue{{at: at, code: CodeApproximated, severity: severity, text: text,
		hint: "--dialect " + strings.ToLower(own) + " confirms this, --dialect " + strings.ToLower(other) + " changes it"}}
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
	for _, ending := range sides[which] {
		if stem, ok := strings.CutSuffix(name, ending); ok && stem != "" {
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

// signs distinguish the two tools. Each comment names the source class in FlinkX 1.10 or
// ChunJun 1.12 (DTStack/chunjun), DataX of 2025 (alibaba/DataX), or Addax, a fork of DataX.
var signs = []sign{
	// The whole file, and its setting.
	{datax, unread, keyAt("", "core")},                                                                   // DataX ConfigParser
	{datax, unread, keyAt("job.setting", "dryRun", "keyVersion")},                                        // DataX CoreConstant
	{datax, unread, keyAt("job.setting.speed", "byte", "record")},                                        // DataX CoreConstant
	{flinkx, unread, keyAt("job.setting.speed", "bytes", "readerChannel", "writerChannel", "rebalance")}, // FlinkX SpeedConfig
	{flinkx, unread, keyAt("job.setting", "restore", "dirty", "restart", "log", "metricPluginConf")},     // FlinkX SettingConfig
	{flinkx, refused, percentage(func(p float64) bool { return p > 1 })},                                 // DataX ErrorRecordChecker
	{datax, refused, transformerList},                                                                    // ChunJun has an object
	{datax, refused, pluginIn(dataxOnly)},                                                                // plugin folders of both
	{flinkx, refused, pluginIn(flinkxOnly)},                                                              // plugin folders of both
	{flinkx, refused, pluginIn(isSourceOrSink)},                                                          // ChunJun PluginUtil
	{flinkx, unread, either("dtCenterSourceId", "sourceIds", "dataSourceInfo", "customConverterType")},   // DTStack's user interface

	// Databases.
	{datax, refused, reader("", keyAt("connection[0]", "querySql"))},                                          // FlinkX JdbcDataReader: wants a table
	{datax, refused, reader("", sqlColumn)},                                                                   // FlinkX QuerySqlBuilder: quotes columns
	{datax, unread, either("splitFactor", "mandatoryEncoding", "checkSlave", "emptyAsNull", "batchByteSize")}, // DataX rdbms Key
	{datax, usual, reader("", urlOf(jsontree.String))},                                                        // both want a list, Addax does not
	{flinkx, refused, writer("", urlOf(jsontree.Array))},                                                      // DataX OriginalConfPretreatmentUtil
	{flinkx, refused, reader("", objectColumn)},                                                               // DataX OriginalConfPretreatmentUtil
	{flinkx, refused, writer("", objectColumn)},                                                               // DataX OriginalConfPretreatmentUtil
	{flinkx, refused, writer("postgresql", keyAt("", "writeMode"))},                                           // DataX PostgresqlWriter
	{flinkx, unread, either("customSql", "increColumn", "startLocation", "useMaxFunc", "orderByColumn")},      // FlinkX JdbcConfigKeys
	{flinkx, unread, either("queryTimeOut", "polling", "pollingInterval", "requestAccumulatorInterval")},      // FlinkX JdbcConfigKeys
	{flinkx, unread, either("updateKey", "fullColumn", "insertSqlMode", "withNoLock")},                        // FlinkX JdbcConfigKeys
	{flinkx, unread, either("splitStrategy", "uniqueKey", "allReplace", "flushIntervalMills", "semantic")},    // ChunJun JdbcConf

	// Oracle.
	{datax, usual, reader("oracle", lowerCaseName)},                          // FlinkX OracleDatabaseMeta: quotes names
	{datax, usual, writer("oracle", lowerCaseName)},                          // FlinkX OracleDatabaseMeta
	{datax, unread, reader("oracle", keyAt("", "hint", "samplePercentage"))}, // DataX rdbms Key

	// Files on HDFS.
	{flinkx, refused, writer("hdfs", longDelimiter)},                                                      // DataX HdfsWriter: one character
	{flinkx, refused, writer("hdfs", addressAsPath)},                                                      // DataX HdfsWriter: an absolute path
	{flinkx, unread, writer("hdfs", leftOut("fileName", "fileType", "writeMode", "fieldDelimiter"))},      // DataX HdfsWriter: wants all
	{flinkx, unread, writer("hdfs", valueIn("writeMode", "overwrite"))},                                   // DataX HdfsWriter; Addax has it
	{datax, refused, writer("hdfs", valueIn("writeMode", "truncate", "nonconflict"))},                     // FlinkX WriteMode
	{flinkx, unread, writer("hdfs", typeBeyond(dataxHiveTypes))},                                          // DataX SupportHiveDataType; Addax has more
	{flinkx, refused, reader("hdfs", typeBeyond(dataxFileTypes))},                                         // DataX DFSUtil
	{flinkx, refused, reader("hdfs", columnWithout("index", "value"))},                                    // DataX HdfsReader
	{flinkx, unread, reader("hdfs", keyAt("", "fileName", "filterRegex"))},                                // FlinkX HdfsConfigKeys
	{flinkx, unread, either("fullColumnName", "fullColumnType", "maxFileSize", "rowGroupSize")},           // FlinkX HdfsConfigKeys
	{flinkx, unread, either("enableDictionary", "charsetName", "nextCheckRows", "jobIdentifier")},         // FlinkX HdfsConfigKeys, ChunJun HdfsConf
	{flinkx, unread, hadoopSetting("principalFile", "hadoop.user.name")},                                  // FlinkX KerberosUtil, FileSystemUtil
	{datax, unread, either("haveKerberos", "kerberosKeytabFilePath", "csvReaderConfig", "parquetSchema")}, // DataX hdfs Key
	{datax, unread, either("nullFormat")},                                                                 // DataX unstructuredstorage Key
	{datax, unread, either("hdfsSitePath", "preShell", "postShell")},                                      // Addax HdfsWriter
	{flinkx, usual, writer("hdfs", folderAsFileName)},                                                     // FlinkX HdfsOutputFormat: a partition
	{datax, usual, writer("hdfs", prefixAsFileName)},                                                      // DataX HdfsWriter

	// Files on servers for FTP and SFTP.
	{datax, unread, reader("ftp", keyAt("", "skipHeader", "maxTraversalLevel", "compress"))},    // DataX ftpreader Key
	{datax, unread, reader("ftp", keyAt("path", "[0]"))},                                        // FlinkX FtpConfig: one text
	{datax, unread, writer("ftp", keyAt("", "fileName", "fileFormat", "dateFormat", "header"))}, // DataX unstructuredstorage Key
	{datax, refused, writer("ftp", valueIn("writeMode", "truncate", "nonconflict"))},            // FlinkX WriteMode
	{flinkx, refused, writer("ftp", leftOut("fileName"))},                                       // DataX FtpWriter
	{flinkx, unread, either("isFirstLineHeader", "listHiddenFiles")},                            // FlinkX FtpConfig

	// Generated rows.
	{flinkx, refused, reader("stream", typeBeyond(dataxStreamTypes))},     // DataX StreamReader
	{flinkx, refused, reader("stream", columnWithout("value", "random"))}, // DataX StreamReader
	{flinkx, refused, reader("stream", keyAt("sliceRecordCount", "[0]"))}, // DataX StreamReader
	{datax, unread, reader("stream", scalarAt("sliceRecordCount"))},       // FlinkX StreamReader: a list
	{flinkx, unread, either("permitsPerSecond")},                          // ChunJun StreamConf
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
				return strings.TrimPrefix(join(path, key), "job.setting.")
			}
		}
		return ""
	}
}

// scalarAt finds a key with a scalar value.
func scalarAt(key string) finder {
	return func(n *jsontree.Node) string {
		if value := n.Get(key); value != nil && value.Scalar() && !isEmpty(value) {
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
			if value := n.Get(key); value == nil || isEmpty(value) {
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
func dataxOnly(name string) bool  { return dataxNames[name] && !flinkxNames[name] }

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

// The plugins that FlinkX (1.8 to 1.11, and ChunJun's additions) and DataX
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
		 kingbasees loghub mongodb mysql obhbase oceanbasev10 odps opentsdb oracle oss ots otsstream postgresql rdbms
		 sqlserver starrocks stream sybase tdengine tsdb txtfile`,
		`adbmysql adbpg ads cassandra clickhouse databend datahub doris drds elasticsearch ftp gaussdb gdb hbase094x
		 hbase11x hbase11xsql hbase20xsql hdfs hologresjdbc kingbasees kudu loghub milvus mongodb mysql neo4j obhbase
		 oceanbasev10 ocs odps oracle oscar oss ots postgresql rdbms selectdb sqlserver starrocks stream sybase
		 tdengine tsdb txtfile`)
)
