package cluster

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// Hadoop 3.4 calls security-manager methods that JDK 24 removed, and is compiled for 8.
const (
	minJava = 11
	maxJava = 23
)

var (
	java17 = tool{"/usr/lib/jvm/java-17-openjdk-*/bin/java", "openjdk-17-jdk-headless"}
	maven  = tool{"mvn", "maven"}
)

// jvm is the Java that runs the daemons.
type jvm struct {
	home  string // JAVA_HOME
	java  string // the program
	build string // first 12 hex digits of the hash of what java -version prints; an AppCDS archive fits one build only

	isJava8 bool // it has no modules
}

// quickStartFlags returns JVM flags for servers that live for minutes and share few cores. They leave out the optimising compiler,
// the verification of classes, and the full collections that a growing metaspace causes. Later flags override them.
func quickStartFlags() []string {
	return []string{"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:MetaspaceSize=256m", "-XX:-UsePerfData",
		"-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"}
}

var javaVersion = regexp.MustCompile(`version "(\d+)`)

// JavaHome returns the JAVA_HOME for a program with the libraries of Hadoop, such as Spark. The java in PATH may be too new.
func JavaHome(ctx context.Context) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	j, err := findJVM(ctx, cache)
	return j.home, err
}

// findJVM prefers Debian's JDK 17, then a java in PATH that Hadoop supports. If there is neither, it installs JDK 17.
func findJVM(ctx context.Context, cache string) (jvm, error) {
	if java17.find() == "" {
		if j, err := inspectJVM(ctx, tool{program: "java"}.find()); err == nil {
			return j, nil
		}
	}
	if err := install(ctx, cache, java17); err != nil {
		return jvm{}, err
	}
	return inspectJVM(ctx, java17.find())
}

func inspectJVM(ctx context.Context, java string) (jvm, error) {
	if java == "" {
		return jvm{}, fmt.Errorf("find java: none in PATH")
	}
	real, err := filepath.EvalSymlinks(java)
	if err != nil {
		return jvm{}, fmt.Errorf("find java: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, readyLimit)
	defer cancel()
	out, err := commandOutput(ctx, "/", os.Environ(), real, "-version")
	if err != nil {
		return jvm{}, err
	}
	m := javaVersion.FindStringSubmatch(out)
	if m == nil {
		return jvm{}, fmt.Errorf("find java: %s -version prints no version", real)
	}
	if major, err := strconv.Atoi(m[1]); err != nil || major < minJava || major > maxJava {
		return jvm{}, fmt.Errorf("find java: %s is version %s, Hadoop needs %d to %d", real, m[1], minJava, maxJava)
	}
	return jvm{home: filepath.Dir(filepath.Dir(real)), java: real, build: shortHash(out)}, nil
}

// shortHash names a version of something in the cache.
func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:6])
}
