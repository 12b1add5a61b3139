package hive

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Address names a table and says how to reach it.
type Address struct {
	Table        string         `json:"table" level:"required" unless.reader:"query" unless.writer:"tablesColumn" doc:"database.table, or a table of database."`
	Database     string         `json:"database" level:"advanced" default:"default" doc:"The database, if table does not name it."`
	Metastore    string         `json:"metastore" doc:"thrift://host:9083, or several with commas, which are asked in order. Default: hive.metastore.uris in the hive-site.xml of HIVE_CONF_DIR or HADOOP_CONF_DIR."`
	DefaultFS    string         `json:"defaultFS" level:"advanced" doc:"The HDFS of the table, if it is not the site's. With Kerberos the run needs a token for it."`
	HadoopConfig map[string]any `json:"hadoopConfig" level:"advanced" doc:"Hadoop and Hive settings that override the site's."`
	serverLogin

	database, name string
}

// serverLogin says how to reach HiveServer2.
type serverLogin struct {
	JDBCURL  string         `json:"jdbcUrl" doc:"The HiveServer2 for what files cannot do: jdbc:hive2://host:10000. Default: the site's hive.jdbcUrl, or that of beeline-site.xml."`
	Username string         `json:"username" level:"advanced" doc:"The user of HiveServer2."`
	Password plugins.Secret `json:"password" level:"advanced" doc:"The password of that user."`
}

func (a *Address) fullName() string {
	if a.name == "" && a.database == "" {
		return "query"
	}
	return a.database + "." + a.name
}

// subject names the table, or the query of a reader, in messages.
func (a *Address) subject() string {
	if a.name == "" {
		return a.fullName()
	}
	return "table " + a.fullName()
}

func (a *Address) validate(f *fault.Findings) {
	var qualified bool
	if a.database, a.name, qualified = strings.Cut(strings.ToLower(strings.ReplaceAll(a.Table, "`", "")), "."); !qualified {
		a.database, a.name = strings.ToLower(cmp.Or(a.Database, "default")), a.database
	} else if a.Database != "" && !strings.EqualFold(a.Database, a.database) {
		f.Fail("database", "leave out one of them", "database is %.300q, but the table is in %.300q", a.Database, a.database)
	}
	if a.Table == "" {
		f.Fail("table", `name it: "table": "sales.orders"`, "no table")
	} else if !isPlainName(a.database) || !isPlainName(a.name) {
		f.Fail("table", "write database.table, with letters, digits and _", "%.300q is no name of a Hive table", a.fullName())
	}
	if _, err := metastore.ParseURIs(a.Metastore); err != nil {
		f.Fail("metastore", "", "%v", err)
	}
}

func isNameChar(c rune) bool {
	return c == '_' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}

func isPlainName(name string) bool {
	return name != "" && len(name) < 256 && strings.TrimFunc(name, isNameChar) == ""
}

// Column is an entry of a column list: a name, or an object. The reader converts values to the type.
// The writer uses type and comment for a table that it creates.
type Column struct {
	Name    string `json:"name" level:"required" doc:"The name of the column."`
	Type    string `json:"type" doc:"A Hive type, to which the values are converted." doc.writer:"The Hive type in a new table, such as decimal(12,2). Default: that of the reader's column. Static partition keys are strings."`
	Comment string `json:"comment" level:"advanced" level.reader:"hidden" doc:"The comment of the column in a new table."`
}

// UnmarshalJSON implements json.Unmarshaler.
func (c *Column) UnmarshalJSON(data []byte) error {
	type object Column
	if json.Unmarshal(data, &c.Name) != nil && json.Unmarshal(data, (*object)(c)) != nil {
		return errors.New("a column is a name, or an object with name, type and comment")
	}
	return nil
}

// validColumns returns the list with names in lower case, as Hive has them; nil for all columns.
func validColumns(f *fault.Findings, list []Column) []Column {
	if len(list) == 0 || len(list) == 1 && list[0].Name == "*" {
		return nil
	}
	seen := map[string]bool{}
	for i := range list {
		c, key := &list[i], fmt.Sprintf("column[%d]", i)
		if c.Name = strings.ToLower(strings.Trim(c.Name, "`")); c.Name == "" {
			f.Fail(key, "", "the column has no name")
		} else if seen[c.Name] {
			f.Fail(key, "", "column %q is given twice", c.Name)
		}
		seen[c.Name] = true
		if _, err := hivetype.Parse(c.Type); err != nil && c.Type != "" {
			f.Fail(key+".type", "", "column %q: %v", c.Name, err)
		}
	}
	return list
}

// PartitionList has "key=value" for a static partition key, and "key" for a dynamic one.
type PartitionList []string

// UnmarshalJSON takes a list, or a single entry.
func (p *PartitionList) UnmarshalJSON(data []byte) error {
	var one string
	if json.Unmarshal(data, &one) == nil {
		if one != "" {
			*p = PartitionList{one}
		}
		return nil
	}
	if json.Unmarshal(data, (*[]string)(p)) != nil {
		return errors.New(`it must be a list such as ["dt=2026-03-01", "region"]`)
	}
	return nil
}

// The values of WriterConfig.Create.
const (
	createExternal = "external"
	createManaged  = "managed"
	createNever    = "never"
)

// ddlSettings has another name than typedfile.Settings, so that WriterConfig can embed both.
type ddlSettings = sqlddl.Settings

// The values of WriterConfig.Commit.
const (
	commitRename = "rename"
	commitSwitch = "switch"
)

// WriterConfig is the writer's side of a job.
type WriterConfig struct {
	Address
	Column        []Column               `json:"column" type:"list of strings or objects" doc:"The table's column for each column of the reader. Default: the reader's names. Other columns of the table get their DEFAULT or NULL, with a warning."`
	Partition     PartitionList          `json:"partition" type:"string or list of strings" doc:"The partition keys. \"dt=2026-03-01\" is a static key, and \"region\" takes the values of that column. Keys of an existing table that are left out are dynamic."`
	WriteMode     string                 `json:"writeMode" weft:"anycase" values:"append,overwrite,nonConflict,sync" also:"insert,truncate" default:"append" doc:"What happens to the rows of each partition that is loaded. nonConflict fails if such a partition has files."`
	Sync          rowsync.RecentSettings `json:"sync" keys:"allowMassDelete,takeOver,replaceOldDay,keepDays,by,compareEvery,onGap" when:"writeMode=sync" level:"advanced" doc:"The settings of writeMode sync. That mode overwrites, but refuses foreign files and a mass delete."`
	Commit        string                 `json:"commit" weft:"anycase" values:"rename,switch" doc:"rename keeps the folders. switch sets new locations in the metastore, so that every query sees the old or the new rows."`
	Compress      string                 `json:"compress" level:"advanced" doc:"The codec, as in the hdfs plugin. Default: the table's orc.compress or parquet.compression, else that of the format."`
	MaxFileSize   int64                  `json:"maxFileSize" level:"advanced" doc:"The size in bytes at which the next file begins."`
	MaxPartitions int                    `json:"maxPartitions" level:"advanced" range:"1,10000" doc:"A run with more partitions fails before any row is visible. With commit switch it can be at most 1000."`
	MaxOpenFiles  int                    `json:"maxOpenFiles" level:"advanced" range:"1,256" doc:"The open files of each slot. An ORC or Parquet file holds about 24 MiB in memory. Rows of further partitions wait on the local disk."`
	OnDelimiter   string                 `json:"onDelimiter" level:"advanced" values:"dirty,replace" default:"dirty" doc:"For values with a delimiter or line end that a text table does not escape: sets the row aside, or puts replacement in their place."`
	Replacement   string                 `json:"replacement" level:"advanced" doc:"What onDelimiter replace puts in."`
	AllDigits     []string               `json:"allDigits" level:"hidden" doc:"The FLOAT and DOUBLE columns of a text table whose fields get all digits of the source, as in an import of Sqoop. Hive rounds them when it reads."`
	typedfile.Settings

	PreSQL      sqlconfig.Statements `json:"preSql" level:"advanced" type:"string or list of strings" doc:"HiveQL that runs once, before the first row. @table stands for the table."`
	PostSQL     sqlconfig.Statements `json:"postSql" level:"advanced" type:"string or list of strings" doc:"HiveQL that runs once, after the commit."`
	StagingPath string               `json:"stagingPath" level:"advanced" doc:"The folder in which the rows of a transactional table wait. Default: that of the database's external tables."`

	Create         string            `json:"create" weft:"anycase" values:"external,managed,never" default:"external" doc:"How a table that does not exist is created."`
	FileType       string            `json:"fileType" weft:"anycase" values:"orc,parquet,text" default:"orc" doc:"The format of a new table."`
	Location       string            `json:"location" level:"advanced" doc:"The folder of a new table. Default: where Hive would put it."`
	FieldDelimiter string            `json:"fieldDelimiter" weft:"filled" level:"advanced" default:"\x01" doc:"The character between the fields of a new text table."`
	Comment        string            `json:"comment" level:"advanced" doc:"The comment of a new table."`
	Properties     map[string]string `json:"properties" level:"advanced" doc:"The TBLPROPERTIES of a new table."`
	ddlSettings

	FlinkX

	mode filetarget.Mode
	sync *rowsync.Settings // nil unless the job syncs
	// keys are the names in Partition, static the values that it has.
	keys   []string
	static map[string]string
	// isChangeImplied says that a sync has set SchemaChange, and not the job.
	isChangeImplied bool
}

const defaultMaxPartitions = 1000

func newWriterConfig() *WriterConfig {
	return &WriterConfig{Commit: commitRename, MaxFileSize: 1 << 30, MaxPartitions: defaultMaxPartitions, MaxOpenFiles: 4, Replacement: " "}
}

// The limits of settings. The manifest of a unit names a file of each partition and bucket, and has at most 8 MiB.
const (
	mostGroups    = 10_000
	mostOpenFiles = 256
)

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	var f fault.Findings
	c.serverLogin = serverLogin{c.JDBCURL, c.Username, c.Password}
	if c.translateFlinkX(&f); len(f) > 0 {
		return f
	}
	c.validate(&f)
	c.Column = validColumns(&f, c.Column)
	c.validatePartition(&f)
	c.validateCreate(&f)
	var err error
	if c.mode, err = filetarget.ParseMode(c.WriteMode); err != nil {
		f.Fail("writeMode", "", "%v", err)
	}
	c.validateSync(&f)
	if c.MaxPartitions < 1 || c.MaxPartitions > mostGroups {
		f.Fail("maxPartitions", "", "maxPartitions is %d; it must be 1 to %d", c.MaxPartitions, mostGroups)
	}
	if c.Commit = strings.ToLower(c.Commit); c.Commit != commitRename && c.Commit != commitSwitch {
		f.Fail("commit", "", "commit %q is unknown: rename or switch", c.Commit)
	} else if c.Commit == commitSwitch && c.MaxPartitions > partitionsPerOp {
		f.Fail("maxPartitions", "load fewer partitions in one run", "maxPartitions is %d; a commit can switch %d partitions at once", c.MaxPartitions, partitionsPerOp)
	}
	if c.MaxOpenFiles < 1 || c.MaxOpenFiles > mostOpenFiles {
		f.Fail("maxOpenFiles", "", "maxOpenFiles is %d; it must be 1 to %d", c.MaxOpenFiles, mostOpenFiles)
	}
	if !slices.Contains([]string{"", "dirty", "replace"}, c.OnDelimiter) {
		f.Fail("onDelimiter", "values are escaped if the table has an escape character", "onDelimiter %q is unknown: dirty or replace", c.OnDelimiter)
	}
	return f
}

func (c *WriterConfig) validatePartition(f *fault.Findings) {
	c.keys, c.static = nil, map[string]string{}
	for _, entry := range c.Partition {
		key, value, isStatic := strings.Cut(entry, "=")
		key = strings.ToLower(strings.TrimSpace(key))
		switch {
		case !isPlainName(key), strings.Contains(value, "=") && strings.ContainsAny(value, ",/"):
			f.Fail("partition", `give each key its own entry: ["dt=2026-03-01", "region"]`, "%.100q is not one partition key", entry)
		case slices.Contains(c.keys, key):
			f.Fail("partition", "", "partition key %q is given twice", key)
		case isStatic && value == "":
			f.Fail("partition", "is a variable empty?", "partition key %q has an empty value", key)
		case isStatic && strings.Trim(value, `'" `) != value:
			f.Fail("partition", "write dt=2026-03-01", "the value in %.100q has quotes or spaces around it", entry)
		case isStatic:
			c.static[key] = value
		}
		c.keys = append(c.keys, key)
	}
}

func (c *WriterConfig) createsTransactional() bool {
	return properties(c.Properties).isTrue("transactional")
}

func (c *WriterConfig) validateCreate(f *fault.Findings) {
	if c.Create = strings.ToLower(c.Create); !slices.Contains([]string{"", createExternal, createManaged, createNever}, c.Create) {
		f.Fail("create", "", "create %q is unknown: external, managed or never", c.Create)
	}
	if c.FileType = strings.ToLower(c.FileType); !slices.Contains([]string{"", orc, parquet, text}, c.FileType) {
		f.Fail("fileType", "create a table of another format in Hive", "file type %q is unknown: orc, parquet or text", c.FileType)
	}
	if strings.EqualFold(strings.TrimSpace(c.Compress), "lzop") {
		f.Fail("compress", "use gzip or snappy; or write the files into a folder, and load them with LOAD DATA",
			"a Hive without the library hadoop-lzo would show the bytes of lzop as rows")
	}
	parts := c.ddlSettings
	parts.Types = nil // those of Hive are no SQL: map<string,int> has a comma
	*f = slices.Concat(*f, parts.Validate(), schemachange.ValidateTypes(c.Types, "", func(typ string) error {
		_, err := hivetype.ParseType(typ)
		return err
	}))
	if c.createsTransactional() && c.Create != createManaged && c.Create != createNever {
		f.Fail("properties", `add "create": "managed"`, "an external table cannot be transactional")
	}
	if d := textfile.ParseDelimiter(c.FieldDelimiter); len(d) > 1 && c.FileType == text && c.TablesColumn == nil {
		f.Fail("fieldDelimiter", "", "the delimiter %q has %d bytes; Hive uses only one", d, len(d))
	}
}
