package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// The packages with the parsers of Oracle and Microsoft, and the compiler for the latter.
const (
	sqlclPackage     = "sqlcl=25.2.2.199.0918"
	scriptDomPackage = "mssql-cli==1.0.0"
	dotnetPackage    = "dotnet-sdk=10.0.401"
)

// firstFile returns the first path that matches a pattern.
func firstFile(pattern ...string) (string, error) {
	found, err := filepath.Glob(filepath.Join(pattern...))
	if len(found) == 0 {
		return "", errors.Join(fmt.Errorf("no file matches %s", filepath.Join(pattern...)), err)
	}
	return found[0], nil
}

// RunWithSQLcl runs a Java source file with the parser, the JDBC driver and the character sets of Oracle's SQLcl,
// and returns its output.
func RunWithSQLcl(ctx context.Context, source string, args ...string) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	j, err := findJVM(ctx, cache)
	if err != nil {
		return "", err
	}
	env, err := condaFolder(ctx, cache, sqlclPackage, "--no-deps")
	if err != nil {
		return "", err
	}
	var jars []string
	for _, name := range []string{"dbtools-arbori", "dbtools-common", "dbtools-core", "ojdbc11", "orai18n"} {
		jar, err := firstFile(env, "*", "sqlcl", "lib", name+".jar")
		if err != nil {
			return "", err
		}
		jars = append(jars, jar)
	}
	argv := []string{j.java, "-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dfile.encoding=UTF-8", "-cp", strings.Join(jars, ":"), source}
	return commandOutput(ctx, "", os.Environ(), append(argv, args...)...)
}

// RunWithScriptDom runs a C# source file with Microsoft's parser of T-SQL, and returns its output.
func RunWithScriptDom(ctx context.Context, source string, args ...string) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	env, err := condaFolder(ctx, cache, dotnetPackage)
	if err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp("", "weft-scriptdom-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	library, err := copyScriptDom(ctx, dir)
	if err != nil {
		return "", err
	}
	root := filepath.Join(env, "lib", "dotnet")
	dotnet := func(args ...string) (string, error) {
		settings := append(os.Environ(), "DOTNET_CLI_TELEMETRY_OPTOUT=1", "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1", "DOTNET_EnableDiagnostics=0")
		return commandOutput(ctx, "", settings, append([]string{filepath.Join(root, "dotnet"), "exec"}, args...)...)
	}
	compiler, err := firstFile(root, "sdk", "*", "Roslyn", "bincore", "csc.dll")
	if err != nil {
		return "", err
	}
	references, _ := filepath.Glob(filepath.Join(root, "packs", "Microsoft.NETCore.App.Ref", "*", "ref", "*", "*.dll")) // the compiler misses them
	program := filepath.Join(dir, "program.dll")
	if _, err := dotnet(compiler, "-nologo", "-out:"+program, "-r:"+strings.Join(append(references, library), ","), source); err != nil {
		return "", err
	}
	return dotnet(append([]string{"--runtimeconfig", strings.TrimSuffix(compiler, "dll") + "runtimeconfig.json", program}, args...)...)
}

// copyScriptDom copies the parser's library from Microsoft's wheel into dir.
func copyScriptDom(ctx context.Context, dir string) (string, error) {
	const name = "Microsoft.SqlServer.TransactSql.ScriptDom.dll"
	requirements := filepath.Join(dir, "requirements.txt")
	if err := os.WriteFile(requirements, []byte(scriptDomPackage+"\n"), 0o644); err != nil {
		return "", err
	}
	python, err := Python(ctx, requirements)
	if err != nil {
		return "", err
	}
	library, err := firstFile(python, "..", "..", "lib", "*", "site-packages", "mssqlcli", "mssqltoolsservice", "bin", name)
	if err != nil {
		return "", err
	}
	data, err := os.ReadFile(library)
	if err != nil {
		return "", err
	}
	return filepath.Join(dir, name), os.WriteFile(filepath.Join(dir, name), data, 0o644)
}
