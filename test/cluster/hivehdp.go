package cluster

import (
	"context"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// listenerPom names the jars of the listener that writes the notification log of Hive 3.
const listenerPom = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>weft.test</groupId><artifactId>hive-listener</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.hive.hcatalog</groupId><artifactId>hive-hcatalog-server-extensions</artifactId><version>3.1.3</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.hive.hcatalog</groupId><artifactId>hive-hcatalog-core</artifactId><version>3.1.3</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
  </dependencies>
</project>
`

// likeHDP gives Hive 3 the settings of HDP 3: managed tables must be transactional and are so by default, and the
// metastore keeps a notification log.
func (l *hiveLayout) likeHDP(ctx context.Context, kit *hiveKit) error {
	cache, err := testenv.CacheDir()
	if err != nil {
		return err
	}
	j, err := findJVM(ctx, cache)
	if err != nil {
		return err
	}
	dir, err := cachedFolder(ctx, cache, "hive-listener-"+shortHash(listenerPom), 3*fetchLimit, func(ctx context.Context, dir string) error {
		return mavenJars(ctx, cache, j, listenerPom, dir)
	})
	if err != nil {
		return err
	}
	jars, err := classPath(dir)
	kit.classPath += ":" + jars
	l.more = props{
		"hive.strict.managed.tables": "true", "hive.create.as.insert.only": "true", "metastore.create.as.acid": "true",
		"hive.stats.autogather": "true", "hive.stats.column.autogather": "true", "hive.query.results.cache.enabled": "true",
		"hive.metastore.event.db.notification.api.auth": "false",
		"hive.metastore.transactional.event.listeners":  "org.apache.hive.hcatalog.listener.DbNotificationListener",
	}
	return err
}
