package filesource

import (
	"slices"
	"strings"
)

// workBeginnings begin the hidden names in which Hadoop's tools keep uncommitted output, old rows and
// metadata: MapReduce, Hive, Spark, Impala, DistCp, FlinkX (.data), Parquet, Delta Lake and Hudi.
var workBeginnings = []string{"_temporary", "_tmp.", "_task_tmp.", "_SCRATCH", "_DYN", ".hive-staging", ".spark-staging", ".staging",
	"_impala_insert_staging", ".distcp.tmp", ".Trash", "_SUCCESS", "_committed_", "_started_", "_orc_acid_version",
	"_metadata", "_common_metadata", "_spark_metadata", "_delta_log", ".hoodie"}

// isWork reports whether a name is one of those.
func isWork(name string) bool {
	return name == ".data" || name == "_logs" || slices.ContainsFunc(workBeginnings, func(b string) bool { return strings.HasPrefix(name, b) })
}

// isInternal reports whether a name is one of weft's own folders, or a checksum file of Hadoop's local
// file system.
func isInternal(name string) bool {
	return strings.HasPrefix(name, runFolderPrefix) || strings.HasPrefix(name, "_weft-") ||
		strings.HasPrefix(name, ".") && strings.HasSuffix(name, ".crc")
}
