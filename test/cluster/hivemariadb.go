package cluster

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// mariadbDriverPom names the JDBC driver. Since version 3 it calls its server MariaDB, which Hive 3 does not know.
const mariadbDriverPom = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>weft.test</groupId><artifactId>hive-mariadb</artifactId><version>1</version><packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><version>2.7.12</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
  </dependencies>
</project>
`

// useMariaDB makes the tables of the metastore in a new schema, and returns its name.
func (l *hiveLayout) useMariaDB(ctx context.Context, opts HiveOptions, kit *hiveKit) (schema string, _ error) {
	if opts.Version == Hive1 {
		return "", errors.New("the metastore of Hive 1 runs only on Derby")
	}
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	j, err := findJVM(ctx, cache)
	if err != nil {
		return "", err
	}
	driver, err := pomClassPath(ctx, cache, j, mariadbDriverPom)
	if err != nil {
		return "", err
	}
	script, err := metastoreSchema(ctx, cache, j, opts.Version, "mysql")
	if err != nil {
		return "", err
	}
	if schema, err = opts.MariaDB.NewSchema(ctx); err != nil {
		return "", err
	}
	kit.classPath += ":" + driver
	l.more = l.more.with(props{
		"javax.jdo.option.ConnectionURL":        fmt.Sprintf("jdbc:mariadb://%s/%s?useMysqlMetadata=true", opts.MariaDB.Addr(), schema),
		"javax.jdo.option.ConnectionDriverName": "org.mariadb.jdbc.Driver",
		"javax.jdo.option.ConnectionUserName":   DatabaseUser,
		"javax.jdo.option.ConnectionPassword":   DatabasePassword,
	})
	db, err := sql.Open("mysql", opts.MariaDB.DSN(schema)+"&multiStatements=true")
	if err != nil {
		return "", err
	}
	_, err = db.ExecContext(ctx, "ALTER DATABASE CHARACTER SET latin1;\n"+script) // the keys are too long for utf8mb4
	return schema, errors.Join(err, db.Close())
}
