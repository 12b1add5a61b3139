package main

import (
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// pkg is a package of the module. All paths are relative to the module's root.
type pkg struct {
	dir                  string
	imports, testImports []string
	// reads has the files and folders that its tests, or their helpers, name by a path that begins with "..".
	reads []string
	// helperPaths has such paths of a package that helps tests. They start in the folder of the tests that import it.
	helperPaths []string

	tests []test
	// parts has the tests of each part by its name.
	parts map[string][]test
	// tagAddsServers says that a file has //go:build !long. With the tag long, all tests of the package then use further servers.
	tagAddsServers bool
}

// test is a test function, a fuzz target or an example.
type test struct {
	name string
	file string // without its folder
	// needsTag says that its file is built only with the tag long.
	needsTag bool
}

func namesOf(tests []test) (names []string) {
	for _, t := range tests {
		names = append(names, t.name)
	}
	return names
}

// listPackages returns the packages of the module at root, ordered by their folders.
func listPackages(ctx context.Context, root string) ([]*pkg, error) {
	text, err := output(ctx, root, "go", "list", "-e", "-tags", "long", "-json=ImportPath,Module,Imports,TestImports,XTestImports", "./...")
	if err != nil {
		return nil, err
	}
	var list []*pkg
	for decoder := json.NewDecoder(strings.NewReader(text)); decoder.More(); {
		var listed struct {
			ImportPath                         string
			Module                             struct{ Path string }
			Imports, TestImports, XTestImports []string
		}
		if err := decoder.Decode(&listed); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		module := listed.Module.Path + "/"
		p := &pkg{dir: strings.TrimPrefix(listed.ImportPath, module), imports: below(module, listed.Imports),
			testImports: below(module, slices.Concat(listed.TestImports, listed.XTestImports))}
		if err := p.readTests(root); err != nil {
			return nil, err
		}
		list = append(list, p)
	}
	g := graphOf(list)
	for _, p := range list {
		for _, dir := range append(p.testImports, p.dir) {
			if helper := g[dir]; helper != nil {
				p.noteReads(helper.helperPaths)
			}
		}
	}
	return list, cutIntoParts(root, list)
}

// below returns the paths that have the prefix, without it.
func below(prefix string, paths []string) (found []string) {
	for _, p := range paths {
		if rest, ok := strings.CutPrefix(p, prefix); ok {
			found = append(found, rest)
		}
	}
	return found
}

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

// isHelper reports whether a package exists only for tests, as test/rig and plugins/plugintest do.
func (p *pkg) isHelper() bool { return within("test", p.dir) || strings.HasSuffix(p.dir, "test") }

func (p *pkg) readTests(root string) error {
	files, err := filepath.Glob(filepath.Join(root, p.dir, "*.go"))
	if err != nil {
		return err
	}
	for _, name := range files {
		isTest := strings.HasSuffix(name, "_test.go")
		if !isTest && !p.isHelper() {
			continue
		}
		syntax, _ := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution) // go test reports a mistake
		switch {
		case syntax == nil:
		case isTest:
			p.noteReads(relativePaths(syntax))
			p.noteTests(name, syntax)
		default:
			p.helperPaths = append(p.helperPaths, relativePaths(syntax)...)
		}
	}
	return nil
}

func (p *pkg) noteTests(file string, syntax *ast.File) {
	isShort, isLong := isBuilt(file), isBuilt(file, "long")
	p.tagAddsServers = p.tagAddsServers || isShort && !isLong
	for _, decl := range syntax.Decls {
		f, ok := decl.(*ast.FuncDecl)
		isTest := ok && f.Recv == nil && testName.MatchString(f.Name.Name) && f.Name.Name != "TestMain"
		if isTest && (isShort || isLong) {
			p.tests = append(p.tests, test{name: f.Name.Name, file: filepath.Base(file), needsTag: !isShort})
		}
	}
}

// isBuilt reports whether the go command takes a file with these tags, or would report its error.
func isBuilt(file string, tags ...string) bool {
	target := build.Default
	target.BuildTags = tags
	match, err := target.MatchFile(filepath.Split(file))
	return match || err != nil
}

// relativePaths returns the strings that begin with "..", up to a wildcard.
func relativePaths(syntax *ast.File) (paths []string) {
	for node := range ast.Preorder(syntax) {
		if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			if text, err := strconv.Unquote(literal.Value); err == nil && strings.HasPrefix(text+"/", "../") {
				beforePattern, _, _ := strings.Cut(text, "*")
				paths = append(paths, beforePattern)
			}
		}
	}
	return paths
}

func (p *pkg) noteReads(relative []string) {
	for _, name := range relative {
		p.reads = append(p.reads, path.Join(p.dir, name))
	}
}

// within reports whether name is the folder or lies below it.
func within(folder, name string) bool {
	rest, isBelow := strings.CutPrefix(name, folder)
	return folder == "." || isBelow && (rest == "" || rest[0] == '/')
}

// output returns the standard output of a command.
func output(ctx context.Context, dir string, argv ...string) (string, error) {
	var problems strings.Builder
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir, cmd.Stderr = dir, &problems
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", strings.Join(argv, " "), err, &problems)
	}
	return string(out), nil
}
