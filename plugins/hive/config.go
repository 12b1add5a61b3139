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
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// Address names a table and says how to reach it.
type Address struct {
	Table        string         `json:"table" doc:"database.table, or a table of the database default"`
	Database     string         `json:"database" doc:"the database, if table does not name it"`
	Metastore    string         `json:"metastore" doc:"thrift://host:9083, several with commas; hive.metastore.uris of the site if empty"`
	DefaultFS    string         `json:"defaultFS" doc:"the HDFS of the table, if it is not the site's: with Kerberos the run needs its token"`
	HadoopConfig map[string]any `json:"hadoopConfig" doc:"Hadoop and Hive settings laid over those of the site"`
	JDBCURL      string         `json:"jdbcUrl" doc:"jdbc:hive2://host:10000: HiveServer2, for what files cannot do; that of the site if empty"`
	Username     string         `json:"username" doc:"the user of HiveServer2"`
	Password     plugins.Secret `json:"password" doc:"the password of that user"`

	database, name string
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

// findings collects what is wrong with the settings.
type findings []plugins.Finding

func (f *findings) fail(key, hint, format string, args ...any) {
	*f = append(*f, plugins.Misconfigured(key, fmt.Sprintf(format, args...), hint))
}

func (a *Address) validate(f *findings) {
	var qualified bool
	if a.database, a.name, qualified = strings.Cut(strings.ToLower(strings.ReplaceAll(a.Table, "`", "")), "."); !qualified {
		a.database, a.name = strings.ToLower(cmp.Or(a.Database, "default")), a.database
	} else if a.Database != "" && !strings.EqualFold(a.Database, a.database) {
		f.fail("database", "leave out one of them", "database is %.300q, but the table is in %.300q", a.Database, a.database)
	}
	if a.Table == "" {
		f.fail("table", `name it: "table": "sales.orders"`, "no table")
	} else if !isPlainName(a.database) || !isPlainName(a.name) {
		f.fail("table", "write database.table, with letters, digits and _", "%.300q is no name of a Hive table", a.fullName())
	}
	if _, err := metastore.ParseURIs(a.Metastore); err != nil {
		f.fail("metastore", "", "%v", err)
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
	Name    string `json:"name"`
	Type    string `json:"type"`
	Comment string `json:"comment"`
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
func validColumns(f *findings, list []Column) []Column {
	if len(list) == 0 || len(list) == 1 && list[0].Name == "*" {
		return nil
	}
	seen := map[string]bool{}
	for i := range list {
		c, key := &list[i], fmt.Sprintf("column[%d]", i)
		if c.Name = strings.ToLower(strings.Trim(c.Name, "`")); c.Name == "" {
			f.fail(key, "", "the column has no name")
		} else if seen[c.Name] {
			f.fail(key, "", "column %q is given twice", c.Name)
		}
		seen[c.Name] = true
		if _, err := hivetype.Parse(c.Type); err != nil && c.Type != "" {
			f.fail(key+".type", "", "column %q: %v", c.Name, err)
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

// The values of WriterConfig.Commit.
const (
	commitRename = "rename"
	commitSwitch = "switch"
)

// WriterConfig is the writer's side of a job.
type WriterConfig struct {
	Address
	Column        []Column      `json:"column" doc:"the table's column for each column of the reader; the reader's names if left out"`
	Partition     PartitionList `json:"partition" doc:"partition keys: key=value is static, key alone takes the values of that column"`
	WriteMode     string        `json:"writeMode" doc:"append, overwrite or nonConflict, for each partition that is loaded"`
	Commit        string        `json:"commit" doc:"rename keeps the folders; switch sets new locations in the metastore, so that a query sees the old or the new rows"`
	Compress      string        `json:"compress" doc:"the codec; that of the table's properties or of the format if empty"`
	MaxFileSize   int64         `json:"maxFileSize" doc:"bytes after which the next file is begun"`
	MaxPartitions int           `json:"maxPartitions" doc:"a run that would load more partitions fails"`
	MaxOpenFiles  int           `json:"maxOpenFiles" doc:"open files of a slot; rows of further partitions wait on the local disk"`
	OnDelimiter   string        `json:"onDelimiter" doc:"dirty or replace: for values with a delimiter or line end that a text table does not escape"`
	Replacement   string        `json:"replacement" doc:"what replace puts in"`
	typedfile.Settings

	PreSQL      sqlwrite.Statements `json:"preSql" doc:"HiveQL that runs once, before the first row; @table is the table"`
	PostSQL     sqlwrite.Statements `json:"postSql" doc:"HiveQL that runs once, after the commit"`
	StagingPath string              `json:"stagingPath" doc:"of a transactional table: the folder in which its rows wait; that of the database's external tables if empty"`

	Create         string            `json:"create" doc:"external, managed or never: how a table that does not exist is created"`
	FileType       string            `json:"fileType" doc:"of a new table: orc, parquet or text"`
	Location       string            `json:"location" doc:"of a new table: its folder; where Hive would put it if empty"`
	FieldDelimiter string            `json:"fieldDelimiter" weft:"filled" doc:"of a new text table: one character"`
	Comment        string            `json:"comment" doc:"of a new table"`
	Properties     map[string]string `json:"properties" doc:"of a new table: its TBLPROPERTIES"`

	FlinkX

	mode filetarget.Mode
	// keys are the names in Partition, static the values that it has.
	keys   []string
	static map[string]string
}

func newWriterConfig() *WriterConfig {
	return &WriterConfig{Commit: commitRename, MaxFileSize: 1 << 30, MaxPartitions: 1000, MaxOpenFiles: 4, Replacement: " "}
}

// The limits of settings. The manifest of a unit names a file of each partition and bucket, and has at most 8 MiB.
const (
	mostGroups    = 10_000
	mostOpenFiles = 256
)

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	var f findings
	if c.translateFlinkX(&f); len(f) > 0 {
		return f
	}
	c.validate(&f)
	c.Column = validColumns(&f, c.Column)
	c.validatePartition(&f)
	c.validateCreate(&f)
	var err error
	if c.mode, err = filetarget.ParseMode(c.WriteMode); err != nil {
		f.fail("writeMode", "", "%v", err)
	}
	if c.MaxPartitions < 1 || c.MaxPartitions > mostGroups {
		f.fail("maxPartitions", "", "maxPartitions is %d; it must be 1 to %d", c.MaxPartitions, mostGroups)
	}
	if c.Commit = strings.ToLower(c.Commit); c.Commit != commitRename && c.Commit != commitSwitch {
		f.fail("commit", "", "commit %q is unknown: rename or switch", c.Commit)
	} else if c.Commit == commitSwitch && c.MaxPartitions > partitionsPerOp {
		f.fail("maxPartitions", "load fewer partitions in one run", "maxPartitions is %d; a commit can switch %d partitions at once", c.MaxPartitions, partitionsPerOp)
	}
	if c.MaxOpenFiles < 1 || c.MaxOpenFiles > mostOpenFiles {
		f.fail("maxOpenFiles", "", "maxOpenFiles is %d; it must be 1 to %d", c.MaxOpenFiles, mostOpenFiles)
	}
	if !slices.Contains([]string{"", "dirty", "replace"}, c.OnDelimiter) {
		f.fail("onDelimiter", "values are escaped if the table has an escape character", "onDelimiter %q is unknown: dirty or replace", c.OnDelimiter)
	}
	return f
}

func (c *WriterConfig) validatePartition(f *findings) {
	c.keys, c.static = nil, map[string]string{}
	for _, entry := range c.Partition {
		key, value, isStatic := strings.Cut(entry, "=")
		key = strings.ToLower(strings.TrimSpace(key))
		switch {
		case !isPlainName(key), strings.Contains(value, "=") && strings.ContainsAny(value, ",/"):
			f.fail("partition", `give each key its own entry: ["dt=2026-03-01", "region"]`, "%.100q is not one partition key", entry)
		case slices.Contains(c.keys, key):
			f.fail("partition", "", "partition key %q is given twice", key)
		case isStatic && value == "":
			f.fail("partition", "is a variable empty?", "partition key %q has an empty value", key)
		case isStatic && strings.Trim(value, `'" `) != value:
			f.fail("partition", "write dt=2026-03-01", "the value in %.100q has quotes or blanks around it", entry)
		case isStatic:
			c.static[key] = value
		}
		c.keys = append(c.keys, key)
	}
}

func (c *WriterConfig) createsTransactional() bool {
	return properties(c.Properties).isTrue("transactional")
}

func (c *WriterConfig) validateCreate(f *findings) {
	if c.Create = strings.ToLower(c.Create); !slices.Contains([]string{"", createExternal, createManaged, createNever}, c.Create) {
		f.fail("create", "", "create %q is unknown: external, managed or never", c.Create)
	}
	if c.FileType = strings.ToLower(c.FileType); !slices.Contains([]string{"", orc, parquet, text}, c.FileType) {
		f.fail("fileType", "create a table of another format in Hive", "file type %q is unknown: orc, parquet or text", c.FileType)
	}
	if c.createsTransactional() && c.Create != createManaged && c.Create != createNever {
		f.fail("properties", `add "create": "managed"`, "an external table cannot be transactional")
	}
	if d := textfile.ParseDelimiter(c.FieldDelimiter); len(d) > 1 && c.FileType == text && c.TablesColumn == nil {
		f.fail("fieldDelimiter", "", "the delimiter %q has %d bytes; Hive uses only one", d, len(d))
	}
}
