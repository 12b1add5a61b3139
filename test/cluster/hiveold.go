package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

var (
	//go:embed hive1.xml
	hive1Pom string
	//go:embed hive2.xml
	hive2Pom string
	//go:embed TServerSocketKeepAlive.java
	loopbackSocket string
)

// isOld reports whether a release is older than Hive 3.
func (v HiveVersion) isOld() bool { return v == Hive1 || v == Hive2 }

// prepareOldHive returns a kit without a database, because no artifact on Maven Central has the SQL scripts of Hive 1 or 2.
func prepareOldHive(ctx context.Context, cache string, compiler jvm, version HiveVersion) (hiveKit, error) {
	j, err := java8(ctx, cache)
	if err != nil {
		return hiveKit{}, err
	}
	jars, err := pomClassPath(ctx, cache, compiler, map[HiveVersion]string{Hive1: hive1Pom, Hive2: hive2Pom}[version])
	if err != nil {
		return hiveKit{}, err
	}
	kit := hiveKit{jvm: j, classPath: jars}
	for class, source := range map[string]string{"HiveServers": hiveServers, "QuickLocalFiles": quickLocalFiles,
		"TServerSocketKeepAlive": loopbackSocket, "SecureIOUtils": secureIOUtils} {
		folder, err := j.cachedClass(ctx, cache, jars, class, source)
		if err != nil {
			return hiveKit{}, err
		}
		kit.classPath = folder + ":" + kit.classPath
	}
	return kit, nil
}

// writeOld is write for Hive 1 and 2, whose metastore makes its own tables, but not those for transactions.
func (l hiveLayout) writeOld() error {
	if err := l.write(); err != nil {
		return err
	}
	conf := filepath.Join(l.dir, "conf")
	site := l.hive().with(props{
		"datanucleus.autoCreateSchema": "true", "datanucleus.schema.autoCreateAll": "true", "hive.metastore.schema.verification": "false",
		"hive.metastore.server.min.threads": "2", "hive.cbo.enable": "false", "hive.log4j.file": "",
		"hive.support.concurrency": "false", "hive.txn.manager": "org.apache.hadoop.hive.ql.lockmgr.DummyTxnManager",
		"hive.cluster.delegation.token.store.class": "org.apache.hadoop.hive.thrift.MemoryTokenStore",
	})
	return errors.Join(writeSites(conf, map[string]props{"hive-site.xml": site}),
		os.WriteFile(filepath.Join(conf, "hive-log4j2.properties"), []byte(hiveLog4j), 0o644),
		os.WriteFile(filepath.Join(conf, "hive-log4j.properties"), fmt.Appendf(nil, log4j, "WARN"), 0o644))
}
