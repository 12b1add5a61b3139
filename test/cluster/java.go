package cluster

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// minJava is the release of Java that the current servers run on.
const minJava = 25

// java8Package is the build of conda-forge. Debian's stable releases have no Java 8.
const java8Package = "openjdk=8.0.472"

var (
	debianJava17 = tool{"/usr/lib/jvm/java-17-openjdk-*/bin/javac", "openjdk-17-jdk-headless"}
	maven        = tool{"mvn", "maven"}
)

// jvm is the Java that runs the daemons.
type jvm struct {
	home  string // JAVA_HOME
	java  string // the program
	build string // first 12 hex digits of the hash of what java -version prints; an AppCDS archive fits one build only

	release int // such as 25
}

// quickStartFlags returns JVM flags for servers that live for minutes and share few cores. They leave out the optimising compiler,
// the verification of classes, and the full collections that a growing metaspace causes. Later flags override them.
func quickStartFlags() []string {
	return []string{"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:MetaspaceSize=256m", "-XX:-UsePerfData",
		"-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"}
}

// quietFlags returns the flags that keep the JVM's warnings about old libraries out of the output of a program.
func (j jvm) quietFlags() []string {
	if j.release < minJava {
		return nil
	}
	return []string{"--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"}
}

var javaVersion = regexp.MustCompile(`version "(?:1\.)?(\d+)`)

// Java17Home returns the JAVA_HOME for a program that cannot run on the java in PATH.
func Java17Home(ctx context.Context) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	j, err := java17(ctx, cache)
	return j.home, err
}

// javaFinder returns one release of Java. It may install that.
type javaFinder func(ctx context.Context, cache string) (jvm, error)

// findJVM returns the java in PATH.
func findJVM(ctx context.Context, _ string) (jvm, error) {
	j, err := inspectJVM(ctx, "java")
	if err == nil && j.release < minJava {
		err = fmt.Errorf("%s is Java %d", j.java, j.release)
	}
	if err != nil {
		return jvm{}, fmt.Errorf("the test servers need a JDK %d in PATH: %w", minJava, err)
	}
	return j, nil
}

// java17 returns Debian's JDK 17, which it installs if necessary.
func java17(ctx context.Context, cache string) (jvm, error) {
	if err := install(ctx, cache, debianJava17); err != nil {
		return jvm{}, err
	}
	return inspectJVM(ctx, filepath.Join(filepath.Dir(debianJava17.find()), "java"))
}

// java8 returns a Java 8 in the cache.
func java8(ctx context.Context, cache string) (jvm, error) {
	home, err := condaFolder(ctx, cache, java8Package)
	return jvm{home: home, java: filepath.Join(home, "bin", "java"), release: 8}, err
}

// inspectJVM asks a program for its version.
func inspectJVM(ctx context.Context, program string) (jvm, error) {
	java, err := exec.LookPath(program)
	if err != nil {
		return jvm{}, err
	}
	if java, err = filepath.EvalSymlinks(java); err != nil {
		return jvm{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, readyLimit)
	defer cancel()
	out, err := commandOutput(ctx, "/", os.Environ(), java, "-version")
	if err != nil {
		return jvm{}, err
	}
	m := javaVersion.FindStringSubmatch(out)
	if m == nil {
		return jvm{}, fmt.Errorf("%s -version prints no version", java)
	}
	release, err := strconv.Atoi(m[1])
	return jvm{home: filepath.Dir(filepath.Dir(java)), java: java, build: shortHash(out), release: release}, err
}

// shortHash names a version of something in the cache.
func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:6])
}
