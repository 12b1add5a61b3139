package cluster

import (
	"context"
	_ "embed"
	"os"
)

//go:embed hive4.xml
var hive4Pom string

//go:embed hive40.xml
var hive40Pom string

//go:embed hive3.xml
var hive3Pom string

//go:embed HiveServers.java
var hiveServers string

//go:embed QuickLocalFiles.java
var quickLocalFiles string

// HiveVersion is a release of Hive.
type HiveVersion string

// The releases that tests run against.
const (
	Hive4 HiveVersion = "4.2.1"
	// Hive40 runs on Java 17, with the libraries of Hadoop 3.3.
	Hive40 HiveVersion = "4.0.1"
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
	archive   classArchive
}

// prepareHive fetches and makes what is missing in the cache: about 250 MB for each release.
func prepareHive(ctx context.Context, cache string, version HiveVersion) (kit hiveKit, _ error) {
	j, err := findJVM(ctx, cache)
	if err != nil {
		return kit, err
	}
	if version.isOld() {
		return prepareOldHive(ctx, cache, j, version)
	}
	pom, find := hive4Pom, findJVM
	switch kit.flags = hiveOpens(); version {
	case Hive40:
		pom, find = hive40Pom, java17
	case Hive3:
		pom, find, kit.flags = hive3Pom, java8, nil
	}
	if kit.jvm, err = find(ctx, cache); err != nil {
		return kit, err
	}
	folder, err := pomJars(ctx, cache, j, pom)
	if err != nil {
		return kit, err
	}
	if kit.classPath, err = classPath(folder); err != nil {
		return kit, err
	}
	if kit.db, err = kit.derbyMetastore(ctx, cache, j, version); err != nil {
		return kit, err
	}
	launcher, err := kit.jvm.cachedClass(ctx, cache, kit.classPath, "HiveServers", hiveServers)
	if err != nil {
		return kit, err
	}
	files, err := kit.jvm.cachedClass(ctx, cache, kit.classPath, "QuickLocalFiles", quickLocalFiles)
	if err == nil && version == Hive4 {
		kit.archive, err = kit.jvm.archiveOf(ctx, folder, kit.classPath)
	}
	kit.classPath += ":" + launcher + ":" + files
	return kit, err
}

// hiveOpens returns the flags that let Hive use reflection on packages that Java closes since release 17.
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
	argv := []string{k.jvm.java, "-Xmx1g", "-Djava.io.tmpdir=" + dir + "/tmp",
		"-Dderby.stream.error.file=" + dir + "/log/derby.log", "-Dderby.system.durability=test",
		"-Dderby.language.statementCacheSize=2000", // with the usual 100, the metastore spends a quarter of its time on compiling SQL
		"-Dlog4j2.configurationFile=" + dir + "/conf/log4j2.properties"}
	argv = append(append(argv, quickStartFlags()...), k.flags...)
	path := dir + "/conf:" + k.classPath // the jars of Hive 1 and 2 have settings for the log
	if flags := k.archive.flags("hive"); flags != nil {
		argv, path = append(argv, flags...), k.classPath+":"+dir+"/conf"
	}
	return append(append(argv, "-cp", path, class), args...)
}

// env is the whole environment of a Java program of Hive.
func (k hiveKit) env(dir string) []string {
	return []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=" + HiveZone, "HOME=" + dir, "JAVA_HOME=" + k.jvm.home,
		"HIVE_CONF_DIR=" + dir + "/conf", "METASTORE_CONF_DIR=" + dir + "/conf"}
}
