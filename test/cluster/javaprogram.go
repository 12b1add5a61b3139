package cluster

import (
	"context"
	"os"
	"path/filepath"
)

// JavaProgram compiles one class against the jars of a pom, and returns the command that runs it.
// The cache keeps jars and classes.
func JavaProgram(ctx context.Context, pom, class, source string) ([]string, error) {
	cache, err := cacheDir()
	if err != nil {
		return nil, err
	}
	j, err := findJVM(ctx, cache)
	if err != nil {
		return nil, err
	}
	dir, err := cachedFolder(ctx, cache, "jars-"+shortHash(pom), 3*fetchLimit, func(ctx context.Context, dir string) error {
		return mavenJars(ctx, cache, j, pom, dir)
	})
	if err != nil {
		return nil, err
	}
	jars, err := classPath(dir)
	if err != nil {
		return nil, err
	}
	java := func(args ...string) []string {
		return append([]string{j.java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx1g"}, args...)
	}
	classes, err := cachedFolder(ctx, cache, class+"-"+shortHash(pom+source+j.build), fetchLimit, func(ctx context.Context, dir string) error {
		if err := os.WriteFile(filepath.Join(dir, class+".java"), []byte(source), 0o644); err != nil {
			return err
		}
		_, err := commandOutput(ctx, dir, os.Environ(), java("-m", "jdk.compiler/com.sun.tools.javac.Main", "-proc:none", "-cp", jars, class+".java")...)
		return err
	})
	return java("--add-opens=java.base/java.net=ALL-UNNAMED", "--add-opens=java.base/java.nio=ALL-UNNAMED", "-cp", classes+":"+jars, class), err
}
