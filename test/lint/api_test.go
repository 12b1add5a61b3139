package lint

import (
	"bytes"
	"flag"
	"fmt"
	"go/ast"
	"go/printer"
	"os"
	"slices"
	"strings"
	"testing"
)

var rewriteAPI = flag.Bool("rewrite-api", false, "write the exported names of the plugin contract to testdata/plugins.api")

// apiFile lists what the packages plugins and plugintest export in the released version. Programs are written against it, so that names
// may be added but neither change nor go. -rewrite-api brings it up to date at a release.
const apiFile = "testdata/plugins.api"

func TestPluginContractKeepsItsNames(t *testing.T) {
	var names []string
	for _, f := range parsed(t) {
		if (f.Dir == "plugins" || f.Dir == "plugins/plugintest") && !f.Test() {
			for _, name := range exported(f) {
				names = append(names, f.Syntax.Name.Name+": "+name)
			}
		}
	}
	slices.Sort(names)
	if *rewriteAPI {
		if err := os.WriteFile(apiFile, []byte(strings.Join(names, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	released, err := os.ReadFile(apiFile)
	if err != nil {
		t.Fatal(err)
	}
	list := strings.Split(strings.TrimSpace(string(released)), "\n")
	if len(list) < 200 {
		t.Errorf("%s has only %d names", apiFile, len(list))
	}
	for _, name := range list {
		if _, found := slices.BinarySearch(names, name); !found {
			t.Errorf("gone or changed: %s", name)
		}
	}
}

// exported lists the exported names of a file with their types, one a line. An interface is one line: a method more
// breaks whoever implements it.
func exported(f *File) []string {
	var names []string
	for _, decl := range f.Syntax.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			if decl.Name.IsExported() && exportedReceiver(decl) {
				receiver := ""
				if decl.Recv != nil {
					receiver = "(" + typeText(f, decl.Recv.List[0].Type) + ") "
				}
				names = append(names, "func "+receiver+decl.Name.Name+signature(f, decl.Type))
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				names = append(names, exportedOf(f, decl, spec)...)
			}
		}
	}
	return names
}

func exportedOf(f *File, decl *ast.GenDecl, spec ast.Spec) []string {
	var names []string
	switch spec := spec.(type) {
	case *ast.ValueSpec:
		for _, name := range spec.Names {
			if name.IsExported() {
				names = append(names, decl.Tok.String()+" "+name.Name)
			}
		}
	case *ast.TypeSpec:
		if !spec.Name.IsExported() {
			return nil
		}
		name := "type " + spec.Name.Name
		switch typ := spec.Type.(type) {
		case *ast.StructType:
			names = append(names, name+" struct")
			for _, field := range typ.Fields.List {
				for _, n := range field.Names {
					if n.IsExported() {
						names = append(names, name+"."+n.Name+" "+typeText(f, field.Type))
					}
				}
				if len(field.Names) == 0 {
					names = append(names, name+" embeds "+typeText(f, field.Type))
				}
			}
		case *ast.InterfaceType:
			var methods []string
			for _, m := range typ.Methods.List {
				if fn, ok := m.Type.(*ast.FuncType); ok {
					methods = append(methods, m.Names[0].Name+signature(f, fn))
				} else {
					methods = append(methods, typeText(f, m.Type))
				}
			}
			slices.Sort(methods)
			names = append(names, name+" interface{ "+strings.Join(methods, "; ")+" }")
		default:
			names = append(names, name+" "+typeText(f, typ))
		}
	}
	return names
}

// signature is the type of a function without the names of its parameters.
func signature(f *File, fn *ast.FuncType) string {
	list := func(fields *ast.FieldList) string {
		var types []string
		if fields != nil {
			for _, field := range fields.List {
				for range max(1, len(field.Names)) {
					types = append(types, typeText(f, field.Type))
				}
			}
		}
		return "(" + strings.Join(types, ", ") + ")"
	}
	return list(fn.Params) + " " + list(fn.Results)
}

func typeText(f *File, e ast.Expr) string {
	var b bytes.Buffer
	if err := printer.Fprint(&b, f.Set, e); err != nil {
		return fmt.Sprint(err)
	}
	return strings.Join(strings.Fields(b.String()), " ")
}
