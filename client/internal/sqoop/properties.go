package sqoop

import (
	"slices"
	"strings"
)

// queueProperties name the queue of YARN.
var queueProperties = []string{"mapreduce.job.queuename", "mapred.job.queue.name"}

// idleProperties begin the names of the properties that tune MapReduce or Sqoop, and cannot change a row.
var idleProperties = strings.Fields(`mapreduce.map.memory. mapreduce.reduce. mapreduce.map.cpu. mapreduce.map.java.opts mapred.child.java.opts
	mapreduce.map.speculative mapred.map.tasks.speculative. mapreduce.map.maxattempts mapred.map.max.attempts mapreduce.map.log.level
	mapreduce.task. mapred.task.timeout mapreduce.job.name mapred.job.name mapreduce.job.priority mapreduce.job.maps mapreduce.job.reduces
	mapreduce.job.running.map.limit mapreduce.job.user.classpath.first mapreduce.job.classloader mapreduce.job.max.split.locations
	mapreduce.map.output.compress mapreduce.input.fileinputformat.split. mapred.max.split.size yarn.app.mapreduce.am. tez.queue.name
	org.apache.sqoop.splitter.allow_text_splitter sqoop.export.records.per.statement sqoop.export.statements.per.transaction
	sqoop.metastore.client.record.password`)

// foreignSections are the first words of properties of Hadoop, Hive and Sqoop. Other names after -D are site settings of weft.
var foreignSections = strings.Fields("mapreduce mapred hadoop fs dfs io ipc sqoop org oraoop oracle oozie tez parquet avro hbase user java")

// isProperty reports whether the argument of -D is meant for Sqoop.
func isProperty(text string) bool {
	section, _, _ := strings.Cut(text, ".")
	return slices.Contains(foreignSections, section) || strings.HasPrefix(text, "yarn.app.")
}

// setProperty takes the argument of -D. Its errors do not repeat the value, which may be a secret.
func (c *Command) setProperty(text string) error {
	key, value, _ := strings.Cut(text, "=")
	switch {
	case slices.Contains(queueProperties, key):
		c.Queue = value
	case strings.Contains(text, "user.timezone"):
		return refuse("-D "+key, "remove it, and give weft that zone in the variable TZ", "it sets the time zone of Java")
	case strings.Contains(key, "output") && strings.Contains(key, "compress") && !strings.Contains(key, ".map."):
		return refuse("-D "+key, "use --compression-codec", "weft does not take the compression from a property")
	case !slices.ContainsFunc(idleProperties, func(start string) bool { return strings.HasPrefix(key, start) }):
		return refuse("-D "+key, "remove it; a property of Hadoop can stand in the site files, or in the configuration of Oozie's action",
			"weft does not apply this property, and it may change the result")
	}
	return nil
}
