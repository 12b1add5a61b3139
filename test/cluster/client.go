package cluster

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// Program returns the path of a program or another file of a Debian package, which it installs if necessary.
// name is a name in PATH, or a glob of absolute paths.
func Program(ctx context.Context, name, pkg string) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	t := tool{name, pkg}
	if err := install(ctx, cache, t); err != nil {
		return "", err
	}
	return t.find(), nil
}

// RunJava runs a Java source file with one library, "group:artifact:version", and returns what it printed.
func RunJava(ctx context.Context, artifact, source string, args ...string) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	j, err := findJVM(ctx, cache)
	if err != nil {
		return "", err
	}
	jars, err := cachedFolder(ctx, cache, "jar-"+shortHash(artifact), 3*fetchLimit, func(ctx context.Context, dir string) error {
		if err := install(ctx, cache, maven); err != nil {
			return err
		}
		return runMaven(ctx, cache, j, dir, "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy",
			"-Dartifact="+artifact, "-DoutputDirectory="+filepath.Join(dir, "jars"))
	})
	if err != nil {
		return "", err
	}
	path, err := classPath(jars)
	if err != nil {
		return "", err
	}
	argv := slices.Concat([]string{j.java, "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Duser.timezone=UTC"}, j.quietFlags(),
		[]string{"-cp", path, source}, args)
	return commandOutput(ctx, "", append(os.Environ(), "LC_ALL=C.UTF-8"), argv...)
}
