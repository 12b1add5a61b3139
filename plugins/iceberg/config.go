package iceberg

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// The values of Address.CatalogType.
const catalogREST, catalogHive, catalogHadoop = "rest", "hive", "hadoop"

// Address names a table and its catalogue.
type Address struct {
	Table        string                    `json:"table" weft:"alias=tableName" level:"required" doc:"database.table, or a table of database."`
	Database     string                    `json:"database" doc:"The namespace of the table. Dots separate its levels."`
	URI          string                    `json:"uri" example:"http://host:8181" doc:"The URL of a REST catalog, or thrift://host:9083 for a Hive metastore."`
	CatalogType  string                    `json:"catalogType" weft:"anycase" values:"rest,hive,hadoop" doc:"The kind of catalog. By default uri decides. Without uri, hive takes the metastore of the site."`
	Warehouse    string                    `json:"warehouse" doc:"The folder of a Hadoop catalog, or the name by which a REST server knows its catalog."`
	Username     string                    `json:"username" doc:"The id of an OAuth client, for a REST catalog."`
	Password     plugins.Secret            `json:"password" doc:"The secret of that client."`
	Scope        string                    `json:"scope" level:"advanced" default:"catalog" doc:"The OAuth scope that the client asks for."`
	TokenURI     string                    `json:"tokenUri" level:"advanced" doc:"The URL that issues OAuth tokens. Default: that of the catalog."`
	Token        plugins.Secret            `json:"token" level:"advanced" doc:"A bearer token for a REST catalog, in the place of a client."`
	CA           string                    `json:"ca" level:"advanced" doc:"A PEM file with the authorities that may sign the catalog's certificate. Default: those of the system."`
	Headers      map[string]plugins.Secret `json:"headers" level:"advanced" doc:"Further HTTP headers for a REST catalog, by their names."`
	Proxy        string                    `json:"proxy" level:"advanced" example:"http://proxy:3128" doc:"The URL of an HTTP proxy for a REST catalog, or environment for HTTPS_PROXY, HTTP_PROXY and NO_PROXY."`
	HadoopConfig map[string]any            `json:"hadoopConfig" level:"advanced" doc:"Hadoop and Hive settings that override the site's."`

	dialect plugins.Dialect
}

// DefaultsOf implements plugins.DialectConfig.
func (a *Address) DefaultsOf(d plugins.Dialect) { a.dialect = d }

func (a *Address) isOldJob() bool {
	return a.dialect == plugins.DialectDataX || a.dialect == plugins.DialectFlinkX
}

func (a *Address) fullName() string { return a.Database + "." + a.Table }

func (a *Address) subject() string { return "table " + a.fullName() }

func (a *Address) servers() []string {
	if u, err := url.Parse(a.URI); a.CatalogType == catalogREST && err == nil {
		return []string{strings.TrimRight(u.Host+u.Path+"/"+a.Warehouse, "/")}
	} else if a.CatalogType == catalogHadoop {
		return []string{strings.TrimRight(a.Warehouse, "/")}
	}
	servers, _ := metastore.ParseURIs(a.URI) // Validate has checked them
	return servers
}

var hiveName = lazyregexp.New(`^\w+\.\w+$`)

// Validate implements plugins.Config.
func (a *Address) Validate() []plugins.Finding {
	var f fault.Findings
	if dot := strings.LastIndex(a.Table, "."); dot >= 0 && a.Database == "" {
		a.Database, a.Table = a.Table[:dot], a.Table[dot+1:]
	}
	if f.Refuse(a.Table == "" || a.Database == "", "table", "the table or its database is missing", `name both: "table": "sales.orders"`); f != nil {
		return f
	}
	f.Advise(strings.Contains(a.fullName(), "/") || strings.Contains(a.fullName(), ".."), "table", "the name has a slash or an empty part", remedy.Hint("choose another with %s", remedy.As))
	scheme, _, _ := strings.Cut(a.URI, "://")
	implied := map[string]string{"http": catalogREST, "https": catalogREST, "thrift": catalogHive, "": catalogHadoop}[scheme]
	switch a.CatalogType = cmp.Or(strings.ToLower(a.CatalogType), implied); a.CatalogType {
	case catalogREST:
		f.Refuse(implied != catalogREST || strings.ContainsAny(a.URI, "@?#"), "uri", "a REST catalog needs a URL without user and parameters", "write https://host:8181/path")
		_, err := a.proxy()
		f.Refuse(err != nil, "proxy", fmt.Sprint(err), "write http://host:3128, or environment")
		return f
	case catalogHive:
		a.Database, a.Table = strings.ToLower(a.Database), strings.ToLower(a.Table)
		_, err := metastore.ParseURIs(a.URI)
		f.Refuse(err != nil, "uri", fmt.Sprint(err), "")
		f.Advise(!hiveName().MatchString(a.fullName()), "table", "a name in a metastore has only letters, digits and _", remedy.Hint("choose another with %s", remedy.As))
	case catalogHadoop:
		f.Refuse(a.Warehouse == "", "warehouse", "the job names no catalog", `set uri, or warehouse for a Hadoop catalog, or "catalogType": "hive"`)
	default:
		f.Refuse(true, "catalogType", "the catalog is none of rest, hive, hadoop", "begin uri with http://, https:// or thrift://")
	}
	f.Refuse(a.Username+a.TokenURI+a.CA+a.Proxy != "" || !a.Token.Empty() || len(a.Headers) > 0, "catalogType",
		"only a REST catalog has username, token, tokenUri, ca, headers and proxy", "remove them")
	return f
}

// Columns is a list of names. FlinkX has objects with a name in their place.
type Columns []string

// UnmarshalJSON implements json.Unmarshaler.
func (c *Columns) UnmarshalJSON(data []byte) error {
	*c = nil
	for _, entry := range gjson.ParseBytes(data).Array() {
		name := cmp.Or(entry.Str, entry.Get("name").Str)
		if name == "" || entry.Get("value").Exists() || entry.Get("format").Exists() {
			return errors.New("each column is a name; a transform adds constants and changes formats")
		}
		*c = append(*c, name)
	}
	return nil
}

// names returns nil for all columns.
func (c Columns) names() []string {
	if slices.Equal(c, Columns{"*"}) {
		return nil
	}
	return c
}

// ReaderConfig has the settings of the reader.
type ReaderConfig struct {
	Address
	Column        Columns         `json:"column" type:"string or list of strings" doc:"The columns to read. Default: all."`
	Snapshot      jobsetting.Text `json:"snapshot" type:"string or number or boolean" doc:"The id of a snapshot, or a branch or tag. Default: the current snapshot."`
	TruncateNanos bool            `json:"truncateNanos" level:"advanced" doc:"Cuts times to microseconds. Otherwise rows with nanoseconds are dirty."`
	IncreColumn   string          `json:"increColumn" values:"snapshot" doc:"Makes the job incremental: each run reads the rows that were appended since the snapshot of the last one."`
	StartLocation jobsetting.Text `json:"startLocation" type:"string or number" doc:"The snapshot, tag or branch after which the first incremental run starts. Default: it reads all rows."`
	PositionName  string          `json:"positionName" level:"advanced" doc:"The name of the incremental position (watermark). Runs with the same name continue where the last of them ended. Default: weft derives one from the job."`
	Reread        plugins.Reread  `json:"reread" level:"advanced" values:"window,all,nothing" doc:"Which rows the writer of an incremental job removes, so that the run reads them again: those of earlier runs with the same target and preSql, all, or none that the target needs. Set it only if weft asks for it."`
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	f := fault.Findings(c.Address.Validate())
	f.Advise(c.IncreColumn != "" && c.IncreColumn != bySnapshot, "increColumn", "an incremental job follows the snapshots of Iceberg, and no column",
		remedy.Hint("write %s", remedy.Incremental.To(bySnapshot)))
	f.Advise(c.IncreColumn == "" && (c.StartLocation != "" || c.PositionName != ""), "increColumn",
		"only an incremental job has startLocation and positionName", remedy.Hint("add %s", remedy.Incremental.To(bySnapshot)))
	f.OneOf("reread", cmp.Or(string(c.Reread), "all"), "window", "all", "nothing")
	return f
}

// The values of WriterConfig.WriteMode.
const modeAppend, modeOverwrite, modePartitions, modeSync = "append", "overwrite", "overwritePartitions", "sync"

// modeTruncate is Addax's name of modeOverwrite.
const modeTruncate = "truncate"

var codecs = []string{"zstd", "snappy", "gzip", "none"}

// WriterConfig has the settings of the writer.
type WriterConfig struct {
	Address
	WriteMode    string                 `json:"writeMode" values:"append,overwrite,overwritePartitions,sync" also:"truncate" doc:"overwrite replaces all rows, and overwritePartitions those of the partitions that get rows. sync commits the rows that differ."`
	Column       Columns                `json:"column" level:"advanced" type:"string or list of strings" doc:"The table's column for each column of the reader. Default: the reader's names."`
	Key          []string               `json:"key" doc:"The columns that identify a row. Default: the primary key of the source, or else the identifier of the table."`
	Partition    []string               `json:"partition" doc:"dt=2026-03-01 names the part of the table that the run loads. Other entries are the partitions of a new table, such as city, day(created) or bucket(16, id)."`
	SchemaChange string                 `json:"schemaChange" values:"add,fail" doc:"add follows the changes of the source. It is the default for tables that weft has created."`
	Location     string                 `json:"location" level:"advanced" example:"hdfs://ns/t" doc:"The folder of a new table. Default: where the catalog puts it."`
	Properties   map[string]string      `json:"properties" level:"advanced" doc:"The TBLPROPERTIES of a new table. Those of weft's maintenance also reach an existing one."`
	Names        string                 `json:"names" level:"advanced" values:"keep,lower" default:"keep" doc:"lower spells the table, its database and new columns without capital letters, as Trino needs it."`
	Types        map[string]string      `json:"types" level:"advanced" doc:"The types of created columns, by the name or the type of the source's column: {\"time\": \"string\"}. auto gives a column the type that weft chooses."`
	Compress     string                 `json:"compress" level:"advanced" values:"zstd,snappy,gzip,none" doc:"The codec of the Parquet files. Default: that of the table, or zstd."`
	Sync         rowsync.RecentSettings `json:"sync" level:"advanced" doc:"The settings of mode sync."`
	Keytab       string                 `json:"kerberosKeytabFilePath" level:"old" doc:"A keytab to log in with if the caller gives no credentials."`
	Principal    string                 `json:"kerberosPrincipal" level:"old" doc:"The principal of that keytab."`

	part    plugins.Part // the entries of Partition with a value
	oldMode string       // writeMode as an old job has it, in lower case
}

func (c *WriterConfig) syncs() bool { return c.WriteMode == modeSync }

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	var f fault.Findings
	if c.isOldJob() {
		f = c.adoptOldSettings()
	} else if c.WriteMode == modeTruncate {
		c.WriteMode = modeOverwrite
	}
	for i := len(c.Partition) - 2; i >= 0; i-- { // --partition cuts bucket(16, id) at its comma
		if joined := c.Partition[i] + "," + c.Partition[i+1]; !strings.Contains(c.Partition[i], ")") && partitionCall().MatchString(joined) {
			c.Partition = slices.Replace(c.Partition, i, i+2, joined)
		}
	}
	var err error
	c.part, _, err = plugins.SplitPartition(c.Partition)
	f.Check("partition", err)
	f = append(f, c.Sync.ValidatePart(c.part)...)
	c.Database, c.Table = c.spelled(c.Database), c.spelled(c.Table)
	f = slices.Concat(f, c.Address.Validate(), c.validateTypes())
	f = append(f, c.Sync.ValidateMode("writeMode", c.syncs(), c.dialect)...)
	oneOf := func(key, value string, values ...string) {
		f.Refuse(!slices.Contains(values, value), key, fmt.Sprintf("%q is none of %s", value, strings.Join(values, ", ")), "")
	}
	oneOf("writeMode", c.WriteMode, modeAppend, modeOverwrite, modePartitions, modeSync)
	oneOf("schemaChange", cmp.Or(c.SchemaChange, "add"), "add", "fail")
	oneOf("names", cmp.Or(c.Names, namesKeep), namesKeep, namesLower)
	oneOf("compress", cmp.Or(c.Compress, "zstd"), codecs...)
	f.Refuse(c.Properties["format-version"] != "", "properties", "weft creates tables of version 2", "remove format-version")
	f.Refuse(c.Location != "" && (c.CatalogType == catalogHadoop || !strings.Contains(c.Location, ":/")), "location",
		"location needs a scheme, and a REST or Hive catalog", "")
	f.Refuse(c.CatalogType == catalogHadoop && c.Warehouse != "" && !strings.HasPrefix(c.Warehouse, "hdfs:") && !strings.HasPrefix(c.Warehouse, "file:///"), "warehouse",
		"a Hadoop catalog can lose commits on other file systems than HDFS and local disks", "begin warehouse with hdfs:// or file:///, or use a REST or Hive catalog")
	return f
}

var _ syncconfig.Config = (*WriterConfig)(nil)

// SyncSettings implements syncconfig.Config.
func (c *WriterConfig) SyncSettings() syncconfig.Settings { return c.Sync }
