package cluster

import (
	"fmt"
	"os"
	"path/filepath"
)

// hiveLayout says where a Hive works and listens.
type hiveLayout struct {
	dir       string
	db        string // Derby's folder
	metastore int    // port
	server    int    // port of HiveServer2; 0 for none
	defaultFS string
	warehouse string
	hadoop    props // of the Hadoop that holds the tables; nil if it is not secured
	login     props // how a secured Hive logs in
	more      props // over the usual settings
}

// write makes the configuration folder and those that Hive expects.
func (l hiveLayout) write() error {
	for _, name := range []string{"conf", "tmp", "log", "scratch"} {
		if err := os.MkdirAll(filepath.Join(l.dir, name), 0o755); err != nil {
			return fmt.Errorf("make folder %s: %w", name, err)
		}
	}
	if err := os.Chmod(filepath.Join(l.dir, "scratch"), 0o777); err != nil { // HiveServer2 requires this mode
		return err
	}
	files := map[string]string{
		"hive-site.xml":      l.hive().xml(),
		"metastore-site.xml": l.hive().xml(),
		"core-site.xml":      l.core().xml(),
		"server-site.xml":    props{"fs.file.impl": "QuickLocalFiles"}.xml(),
		"log4j2.properties":  hiveLog4j,
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(l.dir, "conf", name), []byte(text), 0o644); err != nil {
			return fmt.Errorf("write configuration: %w", err)
		}
	}
	return nil
}

func (l hiveLayout) core() props {
	return props{
		"fs.defaultFS": l.defaultFS, "hadoop.tmp.dir": l.dir + "/tmp", "mapreduce.framework.name": "local",
		"mapreduce.jobtracker.staging.root.dir": l.dir + "/tmp/staging",
		"mapreduce.local.map.tasks.maximum":     "1", // with two in one JVM, Hive fails or returns wrong results
	}.with(l.hadoop)
}

// expressionProxy returns the class that filters partitions by a query's conditions. The full class is part of HiveServer2.
// That of a standalone metastore refuses all conditions.
func (l hiveLayout) expressionProxy() string {
	if l.server == 0 {
		return "org.apache.hadoop.hive.metastore.DefaultPartitionExpressionProxy"
	}
	return "org.apache.hadoop.hive.ql.optimizer.ppr.PartitionExpressionForMetastore"
}

// hive is hive-site.xml and metastore-site.xml: one metastore on embedded Derby without housekeeping, one HiveServer2
// that runs queries inside its own JVM. It has transactions, but a table is transactional only if it says so.
func (l hiveLayout) hive() props {
	return props{
		"hive.metastore.uris": fmt.Sprintf("thrift://127.0.0.1:%d", l.metastore), "metastore.thrift.uris": fmt.Sprintf("thrift://127.0.0.1:%d", l.metastore),
		"javax.jdo.option.ConnectionURL":        "jdbc:derby:" + l.db + ";create=true",
		"javax.jdo.option.ConnectionDriverName": "org.apache.derby.jdbc.EmbeddedDriver",
		"metastore.warehouse.dir":               l.warehouse, "metastore.warehouse.external.dir": l.warehouse + "-ext",
		"hive.metastore.warehouse.dir":          l.warehouse,
		"hive.metastore.warehouse.external.dir": l.warehouse + "-ext",
		"metastore.thrift.bind.host":            "127.0.0.1", "metastore.thrift.port": fmt.Sprint(l.metastore),
		"metastore.schema.verification": "true", "datanucleus.schema.autoCreateAll": "false",
		"metastore.expression.proxy":       l.expressionProxy(),
		"metastore.task.threads.always":    "org.apache.hadoop.hive.metastore.events.EventCleanerTask",
		"metastore.compactor.initiator.on": "false", "metastore.compactor.cleaner.on": "false", "hive.compactor.initiator.on": "false",
		"metastore.housekeeping.threads.on": "false", "metastore.event.db.notification.api.auth": "false",
		"metastore.stats.auto.analyze": "none", "metastore.server.min.threads": "2", "metastore.server.max.threads": "50",
		"metastore.create.as.acid": "false", "hive.metastore.client.capability.check": "false",

		"hive.server2.thrift.bind.host": "127.0.0.1", "hive.server2.thrift.port": fmt.Sprint(l.server),
		"hive.server2.webui.port": "-1", "hive.server2.authentication": "NOSASL", "hive.server2.enable.doAs": "false",
		"hive.server2.transport.mode": "binary", "hive.server2.thrift.min.worker.threads": "2",
		"hive.server2.materializedviews.registry.impl": "DUMMY", "hive.server2.tez.initialize.default.sessions": "false",
		"hive.log4j.file": l.dir + "/conf/log4j2.properties", "hive.async.log.enabled": "false",
		"hive.server2.logging.operation.enabled": "false", "hive.server2.session.hook": "",
		"hive.execution.engine": "mr", "mapreduce.framework.name": "local", "hive.exec.counters.pull.interval": "50",
		"hive.support.concurrency": "true", "hive.txn.manager": "org.apache.hadoop.hive.ql.lockmgr.DbTxnManager",
		"hive.lock.sleep.between.retries": "1s", "hive.lock.numretries": "600",
		"mapreduce.task.io.sort.mb":           "8", // here, because mapred-default.xml overrides core-site.xml
		"hive.security.authorization.enabled": "false", "hive.stats.autogather": "false", "hive.stats.column.autogather": "false",
		"hive.fetch.task.conversion": "more", "hive.fetch.task.aggr": "true", "hive.exec.submit.local.task.via.child": "false",
		"hive.merge.mapfiles": "false", "mapreduce.client.completion.pollinterval": "50",
		"hive.auto.convert.join": "false", "hive.exec.scratchdir": l.dir + "/scratch", "hive.exec.local.scratchdir": l.dir + "/tmp",
		// Each session needs its own folder, because it deletes the folder when it ends.
		"hive.downloaded.resources.dir": l.dir + "/tmp/${hive.session.id}_resources", "hive.querylog.location": l.dir + "/tmp",
		"hive.scheduled.queries.executor.enabled": "false", "hive.notification.event.poll.interval": "0s",
		"hive.query.results.cache.enabled": "false", "hive.strict.managed.tables": "false", "hive.create.as.insert.only": "false",
	}.with(l.login, l.more)
}

// hiveLog4j sends everything to standard error, which is the log file of the process.
const hiveLog4j = `status = WARN
appenders = console
appender.console.type = Console
appender.console.name = console
appender.console.target = SYSTEM_ERR
appender.console.layout.type = PatternLayout
appender.console.layout.pattern = %d{ISO8601} %p %c{1}: %m%n
rootLogger.level = WARN
rootLogger.appenderRefs = console
rootLogger.appenderRef.console.ref = console
logger.dn.name = DataNucleus
logger.dn.level = ERROR
`
