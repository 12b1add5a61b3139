package hive

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of ReaderConfig.Via.
const (
	viaAuto   = "auto"
	viaFiles  = "files"
	viaServer = "hiveserver"
)

// ReaderConfig is the reader's side of a job.
type ReaderConfig struct {
	Address
	Query           string   `json:"query" doc:"A SELECT in HiveQL, in place of table. HiveServer2 runs it."`
	Column          []Column `json:"column" type:"list of strings or objects" doc:"The columns to read, as names or objects. Default: all, with the partition columns last."`
	PartitionFilter string   `json:"partitionFilter" weft:"alias=where" doc:"A condition on partition columns, of at most 64 KiB: dt >= '2026-03-01' and region in ('cn','us'). Default: all partitions."`
	TruncateNanos   bool     `json:"truncateNanos" level:"advanced" doc:"Cuts times to microseconds. Otherwise rows with nanoseconds are dirty."`
	InvalidAsNull   bool     `json:"invalidAsNull" level:"advanced" doc:"Reads NULL, as Hive does, for a value that is not of its column's type. Otherwise the row is dirty."`
	Via             string   `json:"via" weft:"anycase" level:"advanced" values:"auto,files,hiveserver" default:"auto" doc:"auto reads the files where weft can, and else through HiveServer2. Set hiveserver for Ranger's row filters and masks."`
	ExportDir       string   `json:"exportDir" level:"advanced" default:"/tmp" doc:"The folder on the cluster below which HiveServer2 exports the rows."`

	query query
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	var f fault.Findings
	if c.Via = strings.ToLower(cmp.Or(c.Via, viaAuto)); !slices.Contains([]string{viaAuto, viaFiles, viaServer}, c.Via) {
		f.Fail("via", "", "via %q is unknown: auto, files or hiveserver", c.Via)
	}
	if c.Query == "" {
		c.validate(&f)
	} else {
		c.validateQuery(&f)
	}
	c.Column = validColumns(&f, c.Column)
	if _, err := parseFilter(c.PartitionFilter, anyKey); err != nil {
		f.Fail("partitionFilter", filterHint, "%v", err)
	}
	if _, err := fsys.Parse(cmp.Or(c.ExportDir, defaultExportDir)); err != nil {
		f.Fail("exportDir", "", "%v", err)
	} else if isPattern(c.ExportDir) {
		f.Fail("exportDir", "", "%s", patternProblem(c.ExportDir))
	}
	return f
}

func (c *ReaderConfig) validateQuery(f *fault.Findings) {
	if c.Table != "" {
		f.Fail("query", "leave out one of them", "the job has a table and a query")
	}
	if c.Via == viaFiles {
		f.Fail("via", "leave it out", "only HiveServer2 can run a query")
	}
	if c.Database != "" && !isPlainName(c.Database) {
		f.Fail("database", "", "%.300q is no name of a database", c.Database)
	}
	var err error
	if c.query, err = parseQuery(c.Query); err != nil {
		f.Fail("query", "write one SELECT statement", "%v", err)
	}
}
