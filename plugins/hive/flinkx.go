package hive

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// FlinkX are the settings of FlinkX's hivewriter. The first three apply to all jobs, and hide those of Address.
type FlinkX struct {
	JDBCURL  string         `json:"jdbcUrl" doc:"The HiveServer2 for what files cannot do: jdbc:hive2://host:10000. Default: the site's hive.jdbcUrl, or that of beeline-site.xml."`
	Username string         `json:"username" level:"advanced" doc:"The user of HiveServer2."`
	Password plugins.Secret `json:"password" level:"advanced" doc:"The password of that user."`

	TablesColumn    any    `json:"tablesColumn" level:"old" type:"object or string" doc:"One table and its columns: {\"orders\": [{\"key\": \"id\", \"type\": \"int\"}]}. A missing table is created as a managed one, by default as text, with FlinkX's types."`
	PartitionType   string `json:"partitionType" weft:"anycase" level:"old" values:"DAY,HOUR,MINUTE" doc:"With tablesColumn, the partition key (pt by default) gets the day, hour or minute in GMT+8 at which the run was planned. Default: DAY."`
	Encoding        string `json:"encoding" weft:"alias=charsetName" level:"old" doc:"The character set of a new text table."`
	AnalyticalRules string `json:"analyticalRules" level:"old" doc:"With a binlogreader, the name of the table for each table of the source. Otherwise it is refused."`

	DistributeTable any `json:"distributeTable" weft:"ignored" doc:"concerns analyticalRules"`
	Schema          any `json:"schema" weft:"ignored" doc:"concerns analyticalRules"`
	Path            any `json:"path" weft:"ignored" doc:"the metastore says where the table is"`
	FileName        any `json:"fileName" weft:"ignored" doc:"the metastore says where the table is"`
	BufferSize      any `json:"bufferSize" weft:"ignored" doc:"FlinkX does not use it either"`
	RowGroupSize    any `json:"rowGroupSize" weft:"ignored,alias=rowGroupSIze" doc:"row groups are limited by memory"`
}

// translateFlinkX fills in the native settings that a job with tablesColumn means.
func (c *WriterConfig) translateFlinkX(f *fault.Findings) {
	if c.AnalyticalRules != "" {
		f.Fail("analyticalRules", "write one job for each table", "weft does not choose a table for each row")
	}
	if c.TablesColumn == nil {
		if c.PartitionType != "" {
			f.Fail("partitionType", `name the partition: "partition": ["pt=20260301"]`, "partitionType needs tablesColumn")
		}
		return
	}
	if len(c.Partition) == 0 {
		c.Partition = PartitionList{"pt"}
	}
	c.Create, c.FileType = cmp.Or(c.Create, createManaged), cmp.Or(c.FileType, text)
	if c.PartitionType = strings.ToUpper(cmp.Or(c.PartitionType, "DAY")); c.clockPartition(time.Time{}) == "" {
		f.Fail("partitionType", "", "partitionType %q is unknown: DAY, HOUR or MINUTE", c.PartitionType)
	}
	var tables map[string][]struct{ Key, Type, Comment string }
	data, err := json.Marshal(c.TablesColumn)
	if quoted, ok := c.TablesColumn.(string); ok {
		data = []byte(quoted)
	}
	if err != nil || json.Unmarshal(data, &tables) != nil {
		f.Fail("tablesColumn", "", `tablesColumn must be JSON such as {"orders": [{"key": "id", "type": "int"}]}`)
	} else if len(tables) != 1 {
		f.Fail("tablesColumn", "write one job for each table", "tablesColumn names %d tables", len(tables))
	}
	for name, columns := range tables {
		if c.Table, c.Column = name, nil; !strings.Contains(name, ".") {
			c.Table, c.Database = databaseOf(c.JDBCURL)+"."+name, "" // FlinkX has no setting database
		}
		for _, column := range columns {
			c.Column = append(c.Column, Column{Name: column.Key, Type: flinkxType(column.Type), Comment: column.Comment})
		}
	}
}

// clockPartition returns the partition value of a moment; "" without a known partitionType.
func (x *FlinkX) clockPartition(now time.Time) string {
	layout := map[string]string{"DAY": "20060102", "HOUR": "2006010215", "MINUTE": "200601021504"}[x.PartitionType]
	return now.In(time.FixedZone("GMT+8", 8*60*60)).Format(layout)
}

// databaseOf returns the database in jdbc:hive2://host:10000/database;settings.
func databaseOf(url string) string {
	if end := strings.IndexAny(url, ";?#"); end >= 0 {
		url = url[:end]
	}
	_, url, _ = strings.Cut(url, "//")
	_, database, _ := strings.Cut(url, "/")
	return cmp.Or(database, "default")
}

// flinkxType returns the Hive type that FlinkX creates for a type of a database. FlinkX takes every
// type with arguments for a decimal; here varchar(20) is a string.
func flinkxType(declared string) string {
	name, arguments, _ := strings.Cut(strings.ToLower(strings.ReplaceAll(declared, " ", "")), "(")
	var precision, scale int
	given, _ := fmt.Sscanf(arguments, "%d,%d", &precision, &scale) // the count says what is missing
	if given == 2 || given == 1 && (name == "decimal" || name == "numeric" || name == "number") {
		switch {
		case given == 1 || scale > 0 || precision > 18:
			return fmt.Sprintf("decimal(%d,%d)", precision, scale)
		case precision > 9:
			return "bigint"
		case precision > 4:
			return "int"
		}
		return "smallint"
	}
	switch name {
	case "tinyint", "smallint", "int", "bigint", "float", "double", "decimal", "binary", "boolean", "date", "timestamp":
		return name
	case "bit":
		return "tinyint"
	case "mediumint", "integer", "year", "int2", "int4", "int8":
		return "int"
	case "numeric", "number":
		return "bigint"
	case "real", "float2", "float4", "float8":
		return "float"
	case "binary_double":
		return "double"
	}
	return "string"
}
