package cluster

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"sort"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

var (
	//go:embed pom.xml
	hadoopPom string
	//go:embed hadoop34.xml
	hadoop34Pom string
)

// fetchLimit bounds one download of all jars (93 MB) or of one server's packages.
const fetchLimit = 10 * time.Minute

// copyGoal is pinned: another version of the plugin may copy other jars.
const copyGoal = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies"

func hadoopFolder(pom string) string { return "hadoop-" + shortHash(pom) }

// hadoopJars returns the folder with every jar of a release of Hadoop 3. Maven fetches them once for each content of the pom.
func hadoopJars(ctx context.Context, cache string, j jvm, pom string) (string, error) {
	return cachedFolder(ctx, cache, hadoopFolder(pom), 3*fetchLimit, func(ctx context.Context, dir string) error {
		return mavenJars(ctx, cache, j, pom, dir)
	})
}

// mavenJars fills dir/jars with every jar that the pom names.
func mavenJars(ctx context.Context, cache string, j jvm, text, dir string) error {
	if err := install(ctx, cache, maven); err != nil {
		return err
	}
	pom := filepath.Join(dir, "pom.xml")
	if err := os.WriteFile(pom, []byte(text), 0o644); err != nil {
		return err
	}
	return runMaven(ctx, cache, j, dir, "-f", pom, copyGoal, "-DincludeScope=runtime", "-DoutputDirectory="+filepath.Join(dir, "jars"))
}

// runMaven runs one goal of Maven, quietly, with a repository of its own. Only one Maven runs at a time, because
// Maven does not lock the files of its repository.
func runMaven(ctx context.Context, cache string, j jvm, dir string, args ...string) error {
	l, err := lock(ctx, filepath.Join(cache, "m2.lock"), 3*fetchLimit)
	if err != nil {
		return err
	}
	defer l.Close()
	argv := append([]string{maven.find(), "-B", "-q", "-Daether.dependencyCollector.bf.threads=16", "-Daether.connector.basic.threads=16",
		"-Dmaven.repo.local=" + filepath.Join(cache, "m2")}, args...)
	env := append(os.Environ(), "JAVA_HOME="+j.home, "MAVEN_OPTS=-XX:TieredStopAtLevel=1 "+os.Getenv("MAVEN_OPTS"))
	return retryDownload(ctx, func(ctx context.Context) error {
		_, err := commandOutput(ctx, dir, env, argv...)
		return err
	})
}

// retryDownload tries a download up to three times. fetchLimit applies to each try.
func retryDownload(ctx context.Context, fetch func(context.Context) error) error {
	defer testenv.Preparing()()
	var err error
	for range 3 {
		tryCtx, cancel := context.WithTimeout(ctx, fetchLimit)
		err = fetch(tryCtx)
		cancel()
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
	return fmt.Errorf("after 3 tries: %w", err)
}

// classPath lists all jars in sorted order. An AppCDS archive requires a class path that starts with the same jars in
// the same order. With "*" the order would depend on the file system.
func classPath(jars string) (string, error) {
	found, err := filepath.Glob(filepath.Join(jars, "jars", "*.jar"))
	if err != nil {
		return "", err
	}
	if len(found) == 0 {
		return "", fmt.Errorf("list jars: none in %s", jars)
	}
	sort.Strings(found)
	return strings.Join(found, ":"), nil
}
