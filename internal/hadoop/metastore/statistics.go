package metastore

import (
	"encoding/json"
	"maps"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// Statistics are the basic statistics of a table or partition. They are stored in its parameters.
type Statistics struct {
	// Rows is -1 if it is unknown.
	Rows  int64 `json:"rows"`
	Files int64 `json:"files"`
	Bytes int64 `json:"bytes"`
}

// accurateKey is the parameter that lets Hive answer queries from statistics.
const accurateKey = "COLUMN_STATS_ACCURATE"

// StatisticsOf reads statistics. The rows are unknown unless they are marked as accurate.
func StatisticsOf(parameters map[string]string) Statistics {
	number := func(key string) int64 {
		n, err := strconv.ParseInt(parameters[key], 10, 64)
		if err != nil {
			return -1
		}
		return n
	}
	s := Statistics{Rows: -1, Files: number("numFiles"), Bytes: number("totalSize")}
	var mark struct {
		Basic string `json:"BASIC_STATS"`
	}
	if json.Unmarshal([]byte(parameters[accurateKey]), &mark) == nil && mark.Basic == "true" {
		s.Rows = number("numRows")
	}
	return s
}

// WithoutRows returns parameters without the row statistics of Hive and Spark, such as the row
// count and the mark that statistics are accurate.
func WithoutRows(parameters map[string]string) map[string]string {
	left := map[string]string{}
	maps.Copy(left, parameters)
	maps.DeleteFunc(left, func(key, _ string) bool {
		return key == accurateKey || key == "numRows" || key == "rawDataSize" || strings.HasPrefix(key, "spark.sql.statistics.")
	})
	return left
}

// In returns parameters with these statistics in place of the old ones.
func (s Statistics) In(parameters map[string]string) map[string]string {
	all := WithoutRows(parameters)
	delete(all, "transient_lastDdlTime") // the server sets it anew
	all["numFiles"], all["totalSize"] = strconv.FormatInt(s.Files, 10), strconv.FormatInt(s.Bytes, 10)
	if s.Rows >= 0 {
		all["numRows"], all[accurateKey] = strconv.FormatInt(s.Rows, 10), `{"BASIC_STATS":"true"}`
	}
	return all
}

// InNewPartition returns the parameters of a partition that is added with these statistics. Hive 4 counts the files
// again, and distrusts the row count, unless it also gets the number of erasure-coded files. weft writes none.
func (s Statistics) InNewPartition() map[string]string {
	return s.In(map[string]string{"numFilesErasureCoded": "0"})
}

// keepStatistics is the EnvironmentContext with which the server stores statistics as they are given.
func keepStatistics() thrift.Struct {
	return thrift.Struct{{ID: 1, Value: thrift.StringMap(map[string]string{"DO_NOT_UPDATE_STATS": "true"})}}
}
