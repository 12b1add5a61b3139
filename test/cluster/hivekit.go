package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

//go:embed hive4.xml
var hive4Pom string

//go:embed hive3.xml
var hive3Pom string

//go:embed HiveServers.java
var hiveServers string

// HiveVersion is a release of Hive.
type HiveVersion string

// The releases that tests run against.
const (
	Hive4 HiveVersion = "4.0.1"
	// Hive3 runs on Java 8: its queries fail on later versions.
	Hive3 HiveVersion = "3.1.3"
	// Hive2 and Hive1 run on Java 8, with the libraries of Hadoop 2.7. They have no transactions.
	Hive2 HiveVersion = "2.3.9"
	Hive1 HiveVersion = "1.2.2"
)

// hiveKit names the cached files that a Hive needs to start.
type hiveKit struct {
	jvm       jvm
	classPath string
	db        string   // a Derby database with the metastore's tables: copying it saves a JVM start of 4 s
	flags     []string // more flags of the JVM
}

// distribution is the artifact with the metastore's binary distribution, the only one that has the SQL scripts.
func (v HiveVersion) distribution() (artifact, folder, schemaTool string) {
	if v == Hive3 {
		return "hive-standalone-metastore", "apache-hive-metastore-3.1.3-bin", "org.apache.hadoop.hive.metastore.tools.MetastoreSchemaTool"
	}
	return "hive-standalone-metastore-server", "apache-hive-metastore-4.0.1-bin",
		"org.apache.hadoop.hive.metastore.tools.schematool.MetastoreSchemaTool"
}

// prepareHive fetches and makes what is missing in the cache: about 250 MB for each release.
func prepareHive(ctx context.Context, cache string, version HiveVersion) (hiveKit, error) {
	j, err := findJVM(ctx, cache)
	if err != nil {
		return hiveKit{}, err
	}
	if version.isOld() {
		return prepareOldHive(ctx, cache, j, version)
	}
	pom, kit := hive4Pom, hiveKit{jvm: j, flags: hiveOpens()}
	if version == Hive3 {
		pom, kit.flags = hive3Pom, nil
		if kit.jvm, err = java8(ctx, cache); err != nil {
			return hiveKit{}, err
		}
	}
	name := fmt.Sprintf("hive-%s-%s", version, shortHash(pom+hiveServers+j.build))
	dir, err := cachedFolder(ctx, cache, name, 5*fetchLimit, func(ctx context.Context, dir string) error {
		if err := mavenJars(ctx, cache, j, pom, dir); err != nil {
			return err
		}
		return buildHiveKit(ctx, cache, j, kit, version, dir)
	})
	if err != nil {
		return hiveKit{}, err
	}
	kit.db = filepath.Join(dir, "db")
	kit.classPath, err = hiveClassPath(dir)
	return kit, err
}

// hiveClassPath is the launcher and the jars.
func hiveClassPath(dir string) (string, error) {
	jars, err := classPath(dir)
	return filepath.Join(dir, "classes") + ":" + jars, err
}

// java8Package is the build of conda-forge. Debian's stable releases have no Java 8.
const java8Package = "openjdk=8.0.472"

// java8 returns a Java 8 in the cache.
func java8(ctx context.Context, cache string) (jvm, error) {
	home, err := condaFolder(ctx, cache, java8Package)
	return jvm{home: home, java: filepath.Join(home, "bin", "java"), isJava8: true}, err
}

// buildHiveKit compiles the launcher, and makes the database with the scripts of the distribution.
func buildHiveKit(ctx context.Context, cache string, j jvm, kit hiveKit, version HiveVersion, dir string) error {
	home, err := unpackMetastore(ctx, cache, j, version, dir)
	if err != nil {
		return err
	}
	if err := compileHive(ctx, j, dir); err != nil {
		return err
	}
	_, _, schemaTool := version.distribution()
	if err := makeHiveSchema(ctx, kit, dir, home, schemaTool); err != nil {
		return err
	}
	return os.RemoveAll(home)
}

// unpackMetastore puts the distribution of the metastore into dir, and returns its folder.
func unpackMetastore(ctx context.Context, cache string, j jvm, version HiveVersion, dir string) (home string, _ error) {
	artifact, folder, _ := version.distribution()
	err := runMaven(ctx, cache, j, dir, "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy", "-DoutputDirectory="+dir,
		fmt.Sprintf("-Dartifact=org.apache.hive:%s:%s:tar.gz:bin", artifact, version))
	if err != nil {
		return "", err
	}
	archive := filepath.Join(dir, fmt.Sprintf("%s-%s-bin.tar.gz", artifact, version))
	if _, err := commandOutput(ctx, dir, os.Environ(), "tar", "-xzf", archive); err != nil {
		return "", err
	}
	return filepath.Join(dir, folder), os.Remove(archive)
}

// compileHive compiles HiveServers.java into dir/classes.
func compileHive(ctx context.Context, j jvm, dir string) error {
	source := filepath.Join(dir, "HiveServers.java")
	if err := os.WriteFile(source, []byte(hiveServers), 0o644); err != nil {
		return err
	}
	jars, err := classPath(dir)
	if err != nil {
		return err
	}
	_, err = commandOutput(ctx, dir, os.Environ(), j.java, "-m", "jdk.compiler/com.sun.tools.javac.Main",
		"--release", "8", "-proc:none", "-cp", jars, "-d", filepath.Join(dir, "classes"), source)
	return err
}

// makeHiveSchema fills dir/db.
func makeHiveSchema(ctx context.Context, kit hiveKit, dir, home, schemaTool string) error {
	work, err := os.MkdirTemp("", "weft-hive-schema-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	lay := hiveLayout{dir: work, db: filepath.Join(dir, "db")}
	if err := lay.write(); err != nil {
		return err
	}
	path, err := hiveClassPath(dir)
	if err != nil {
		return err
	}
	if lib := filepath.Join(home, "lib"); isDir(lib) { // the tool needs its own jars; HiveServer2 has a different SQL shell
		path = filepath.Join(lib, "*") + ":" + path
	}
	kit.classPath = path
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	env := append(kit.env(work), "METASTORE_HOME="+home)
	if _, err := commandOutput(ctx, work, env, kit.argv(work, schemaTool, "-dbType", "derby", "-initSchema")...); err != nil {
		return err
	}
	locks, err := filepath.Glob(filepath.Join(lay.db, "*.lck"))
	for _, lock := range locks {
		err = errors.Join(err, os.Remove(lock))
	}
	return err
}

// hiveOpens returns the flags that let Hive use reflection on packages that Java 17 closes.
func hiveOpens() []string {
	flags := []string{"--add-opens", "java.sql/java.sql=ALL-UNNAMED"}
	for _, pkg := range []string{"java.lang", "java.lang.reflect", "java.net", "java.util", "java.nio", "java.util.concurrent",
		"java.util.concurrent.atomic", "java.util.regex", "java.time", "java.io"} {
		flags = append(flags, "--add-opens", "java.base/"+pkg+"=ALL-UNNAMED")
	}
	return flags
}

// argv is the command line of a Java program of Hive that works in dir.
func (k hiveKit) argv(dir, class string, args ...string) []string {
	argv := []string{k.jvm.java, "-Xmx512m", "-Djava.io.tmpdir=" + dir + "/tmp",
		"-Dderby.stream.error.file=" + dir + "/log/derby.log", "-Dderby.system.durability=test",
		"-Dlog4j2.configurationFile=" + dir + "/conf/log4j2.properties"}
	argv = append(append(argv, quickStartFlags()...), k.flags...)
	return append(append(argv, "-cp", dir+"/conf:"+k.classPath, class), args...)
}

// env is the whole environment of a Java program of Hive.
func (k hiveKit) env(dir string) []string {
	return []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=" + HiveZone, "HOME=" + dir, "JAVA_HOME=" + k.jvm.home,
		"HIVE_CONF_DIR=" + dir + "/conf", "METASTORE_CONF_DIR=" + dir + "/conf"}
}
