package cluster

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// JavaProgram compiles one class against the jars of a pom, and returns the command that runs it.
// The cache keeps jars and classes.
func JavaProgram(ctx context.Context, pom, class, source string) ([]string, error) {
	return javaProgram(ctx, findJVM, pom, class, source, hiveOpens()...)
}

// Java17Program is JavaProgram on Java 17.
func Java17Program(ctx context.Context, pom, class, source string) ([]string, error) {
	return javaProgram(ctx, java17, pom, class, source, hiveOpens()...)
}

// Java8Program is JavaProgram on Java 8.
func Java8Program(ctx context.Context, pom, class, source string) ([]string, error) {
	return javaProgram(ctx, java8, pom, class, source)
}

func javaProgram(ctx context.Context, find javaFinder, pom, class, source string, flags ...string) ([]string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	forMaven, err := findJVM(ctx, cache)
	if err != nil {
		return nil, err
	}
	jars, err := pomClassPath(ctx, cache, forMaven, pom)
	if err != nil {
		return nil, err
	}
	j, err := find(ctx, cache)
	if err != nil {
		return nil, err
	}
	classes, err := j.cachedClass(ctx, cache, jars, class, source)
	return slices.Concat([]string{j.java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx1g"}, j.quietFlags(), flags,
		[]string{"-cp", classes + ":" + jars, class}), err
}

// pomJars fetches the jars of a pom once, and returns their folder in the cache.
func pomJars(ctx context.Context, cache string, j jvm, pom string) (string, error) {
	return cachedFolder(ctx, cache, "jars-"+shortHash(pom), 3*fetchLimit, func(ctx context.Context, dir string) error {
		return mavenJars(ctx, cache, j, pom, dir)
	})
}

// pomClassPath is pomJars, but lists the jars.
func pomClassPath(ctx context.Context, cache string, j jvm, pom string) (string, error) {
	dir, err := pomJars(ctx, cache, j, pom)
	if err != nil {
		return "", err
	}
	return classPath(dir)
}

// cachedClass compiles one class once, and returns its folder.
func (j jvm) cachedClass(ctx context.Context, cache, classPath, class, source string) (string, error) {
	return cachedFolder(ctx, cache, class+"-"+shortHash(classPath+source+j.build), prepareLimit, func(ctx context.Context, dir string) error {
		return j.compile(ctx, dir, classPath, class+".java", source)
	})
}
