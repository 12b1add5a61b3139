package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

//go:embed DerbyScript.java
var derbyScript string

// schemaSinceHive40 turns the tables of a metastore of Hive 4.0 into those of Hive 4.2, on Derby and on MySQL.
const schemaSinceHive40 = `
ALTER TABLE TAB_COL_STATS DROP COLUMN CAT_NAME;
ALTER TABLE TAB_COL_STATS DROP COLUMN DB_NAME;
ALTER TABLE TAB_COL_STATS DROP COLUMN TABLE_NAME;
ALTER TABLE PART_COL_STATS DROP COLUMN CAT_NAME;
ALTER TABLE PART_COL_STATS DROP COLUMN DB_NAME;
ALTER TABLE PART_COL_STATS DROP COLUMN TABLE_NAME;
ALTER TABLE PART_COL_STATS DROP COLUMN PARTITION_NAME;
CREATE TABLE CATALOG_PARAMS (CTLG_ID BIGINT NOT NULL, PARAM_KEY VARCHAR(180) NOT NULL, PARAM_VALUE VARCHAR(4000));
UPDATE VERSION SET SCHEMA_VERSION = '4.2.0';
`

// metastoreSchema returns the statements that make the tables of the metastore. dialect is derby or mysql. Only the binary
// distribution of the metastore has these scripts, and Maven Central has none after that of Hive 4.0.
func metastoreSchema(ctx context.Context, cache string, j jvm, version HiveVersion, dialect string) (string, error) {
	if version == Hive4 {
		script, err := metastoreSchema(ctx, cache, j, Hive40, dialect)
		return script + schemaSinceHive40, err
	}
	dir, err := cachedFolder(ctx, cache, "hive-sql-"+string(version), 3*fetchLimit, func(ctx context.Context, dir string) error {
		return unpackMetastoreScripts(ctx, cache, j, version, dir)
	})
	if err != nil {
		return "", err
	}
	name := fmt.Sprintf("hive-schema-%.3s.0.%s.sql", version, dialect) // each patch release has the schema of the first
	script, err := os.ReadFile(filepath.Join(dir, dialect, name))
	return string(script), err
}

// unpackMetastoreScripts fills dir with a folder of scripts for each dialect.
func unpackMetastoreScripts(ctx context.Context, cache string, j jvm, version HiveVersion, dir string) error {
	artifact := "hive-standalone-metastore-server"
	if version == Hive3 {
		artifact = "hive-standalone-metastore"
	}
	err := runMaven(ctx, cache, j, dir, "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy", "-DoutputDirectory="+dir,
		fmt.Sprintf("-Dartifact=org.apache.hive:%s:%s:tar.gz:bin", artifact, version))
	if err != nil {
		return err
	}
	archive := filepath.Join(dir, fmt.Sprintf("%s-%s-bin.tar.gz", artifact, version))
	scripts := fmt.Sprintf("apache-hive-metastore-%s-bin/scripts/metastore/upgrade", version)
	_, err = commandOutput(ctx, dir, os.Environ(), "tar", "-xzf", archive, "--strip-components=4", scripts)
	return errors.Join(err, os.Remove(archive))
}

// derbyMetastore returns the folder of a Derby database with the tables of the metastore. It makes that once.
func (k hiveKit) derbyMetastore(ctx context.Context, cache string, forMaven jvm, version HiveVersion) (string, error) {
	script, err := metastoreSchema(ctx, cache, forMaven, version, "derby")
	if err != nil {
		return "", err
	}
	dir, err := cachedFolder(ctx, cache, "hive-db-"+shortHash(k.classPath+script+derbyScript), prepareLimit, func(ctx context.Context, dir string) error {
		err := errors.Join(os.WriteFile(filepath.Join(dir, "schema.sql"), []byte(script), 0o644),
			k.jvm.compile(ctx, dir, dir, "DerbyScript.java", derbyScript))
		if err != nil {
			return err
		}
		argv := append(append([]string{k.jvm.java}, quickStartFlags()...), "-cp", k.classPath+":"+dir, "DerbyScript", "db", "schema.sql")
		_, err = commandOutput(ctx, dir, os.Environ(), argv...)
		return err
	})
	return filepath.Join(dir, "db"), err
}
