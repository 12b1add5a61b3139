package paimon

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// Address names a table and its catalog.
type Address struct {
	Table        string         `json:"table" level:"required" doc:"database.table, or a table of database."`
	Database     string         `json:"database" doc:"The database of the table."`
	URI          string         `json:"uri" example:"thrift://host:9083" doc:"The Hive metastore that lists the table. Default: that of the site, unless the job has warehouse."`
	Warehouse    string         `json:"warehouse" example:"hdfs:///lake" doc:"The folder of a catalog without a metastore. It has the table in DATABASE.db/TABLE."`
	HadoopConfig map[string]any `json:"hadoopConfig" level:"advanced" doc:"Hadoop and Hive settings that override the site's."`
}

func (a *Address) usesMetastore() bool { return a.Warehouse == "" }

func (a *Address) fullName() string { return a.Database + "." + a.Table }

func (a *Address) subject() string { return "table " + a.fullName() }

func (a *Address) servers() []string {
	if !a.usesMetastore() {
		return []string{strings.TrimRight(a.Warehouse, "/")}
	}
	servers, _ := metastore.ParseURIs(a.URI) // Validate has checked them
	return servers
}

var nameInHive = lazyregexp.New(`^\w+\.\w+$`)

// Validate implements plugins.Config.
func (a *Address) Validate() []plugins.Finding {
	var f fault.Findings
	if database, table, hasDot := strings.Cut(a.Table, "."); hasDot && a.Database == "" {
		a.Database, a.Table = database, table
	}
	f.Refuse(a.Table == "" || a.Database == "", "table", "the table or its database is missing", `name both: "table": "sales.orders"`)
	if f != nil {
		return f
	}
	rename := remedy.Hint("choose another with %s", remedy.As)
	if a.usesMetastore() {
		a.Database, a.Table = strings.ToLower(a.Database), strings.ToLower(a.Table)
		_, err := metastore.ParseURIs(a.URI)
		f.Check("uri", err)
		f.Advise(!nameInHive().MatchString(a.fullName()), "table", "a name in a metastore has only letters, digits and _", rename)
		return f
	}
	isOdd := func(r rune) bool { return unicode.IsControl(r) || strings.ContainsRune(`/\$.`, r) }
	f.Advise(strings.ContainsFunc(a.Database+a.Table, isOdd), "table", "a name in Paimon has no slash, dot, $ or control character", rename)
	f.Refuse(a.URI != "", "uri", "the job names a metastore and a warehouse", "remove one; a metastore knows the folders of its tables")
	scheme, _, _ := strings.Cut(a.Warehouse, "://")
	isKnown := scheme == "hdfs" || scheme == "viewfs" || strings.HasPrefix(a.Warehouse, "file:///") || fsys.IsObjectScheme(scheme)
	f.Refuse(!isKnown, "warehouse", "a warehouse is on HDFS, on an object store or on a local disk", "begin it with hdfs://, s3:// or file:///")
	return f
}

// ReaderConfig has the settings of the reader.
type ReaderConfig struct {
	Address
	Column        jobsetting.Strings `json:"column" type:"string or list of strings" doc:"The columns to read. Default: all."`
	Snapshot      jobsetting.Text    `json:"snapshot" type:"string or number or boolean" doc:"The id of a snapshot, or a tag. Default: the latest snapshot."`
	TruncateNanos bool               `json:"truncateNanos" level:"advanced" doc:"Cuts times to microseconds. Otherwise rows with nanoseconds are dirty."`
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	f := fault.Findings(c.Address.Validate())
	f.Refuse(strings.Contains(string(c.Snapshot), "/"), "snapshot", "the name of a tag has no slash", "")
	return f
}

// The values of WriterConfig.WriteMode.
const modeAppend, modeUpsert, modeOverwrite, modeSync = "append", "upsert", "overwrite", "sync"

// WriterConfig has the settings of the writer.
type WriterConfig struct {
	Address
	WriteMode    string                 `json:"writeMode" values:"append,upsert,overwrite,sync" doc:"upsert replaces the rows with the same key, and overwrite all rows. sync commits the rows that differ."`
	Key          []string               `json:"key" doc:"The columns that identify a row. Default: the primary key of the source, or else that of the table."`
	Partition    []string               `json:"partition" doc:"dt=2026-03-01 names the part of the table that the run loads. Other entries are the partition keys of a new table."`
	SchemaChange string                 `json:"schemaChange" values:"add,fail" doc:"add follows the changes of the source. It is the default for tables that weft has created."`
	Properties   map[string]string      `json:"properties" level:"advanced" doc:"The options of a new table, such as bucket."`
	Types        map[string]string      `json:"types" level:"advanced" doc:"The types of created columns, by the name or the type of the source's column: {\"time\": \"string\"}. auto gives a column the type that weft chooses."`
	OnlyWriter   bool                   `json:"onlyWriter" level:"advanced" doc:"Says that no job of Paimon runs on this table while weft writes it. You need it after a streaming job, and for your own table on an object store without a metastore."`
	Sync         rowsync.RecentSettings `json:"sync" level:"advanced" doc:"The settings of mode sync."`

	part plugins.Part // the entries of Partition with a value
}

func (c *WriterConfig) syncs() bool { return c.WriteMode == modeSync }

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	f := fault.Findings(c.Address.Validate())
	var err error
	c.part, _, err = plugins.SplitPartition(c.Partition)
	f.Check("partition", err)
	f.OneOf("writeMode", c.WriteMode, modeAppend, modeUpsert, modeOverwrite, modeSync)
	f.OneOf("schemaChange", cmp.Or(c.SchemaChange, schemachange.Follow), schemachange.Follow, schemachange.Fail)
	for _, name := range []string{"primary-key", "partition", "path"} {
		f.Refuse(c.Properties[name] != "", "properties", "weft does not take the option "+name, "the writer has the settings key and partition")
	}
	const hint = "use a type of Paimon, such as BIGINT, DECIMAL(18,2), STRING, TIMESTAMP(3), TIMESTAMP_LTZ or ARRAY<INT>"
	return slices.Concat(f, c.Sync.ValidatePart(c.part), c.Sync.ValidateMode("writeMode", c.syncs(), plugins.DialectNative),
		schemachange.ValidateTypes(c.Types, hint, func(text string) error {
			_, err := parseType(text)
			return err
		}))
}

var _ syncconfig.Config = (*WriterConfig)(nil)

// SyncSettings implements syncconfig.Config.
func (c *WriterConfig) SyncSettings() syncconfig.Settings { return c.Sync }
