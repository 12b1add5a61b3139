package outputkeys

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/repo/reference"
)

const module = "github.com/weft-hadoop/weft/"

// sources has the comments and constants that reflection does not know. It parses each package once.
type sources struct {
	t      *testing.T
	parsed map[string][]*ast.GenDecl
}

func (s *sources) declarations(importPath string) []*ast.GenDecl {
	if list, isParsed := s.parsed[importPath]; isParsed {
		return list
	}
	paths, err := filepath.Glob(filepath.Join(reference.Root(s.t), strings.TrimPrefix(importPath, module), "*.go"))
	if err != nil {
		s.t.Fatal(err)
	}
	for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			s.t.Fatal(err)
		}
		for _, d := range file.Decls {
			if general, ok := d.(*ast.GenDecl); ok {
				s.parsed[importPath] = append(s.parsed[importPath], general)
			}
		}
	}
	return s.parsed[importPath]
}

// fieldComments returns the doc comment of each field of a struct, by the name of the field.
func (s *sources) fieldComments(of reflect.Type) map[string]string {
	comments := map[string]string{}
	for _, field := range s.fields(of.PkgPath(), of.Name()) {
		for _, name := range field.Names {
			comments[name.Name] = oneLine(field.Doc)
		}
	}
	return comments
}

// fields returns the fields of a struct, also of one that is declared as type A B or type A other.B.
func (s *sources) fields(importPath, name string) []*ast.Field {
	for _, d := range s.declarations(importPath) {
		for _, spec := range d.Specs {
			if named, ok := spec.(*ast.TypeSpec); ok && named.Name.Name == name {
				switch declared := named.Type.(type) {
				case *ast.StructType:
					return declared.Fields.List
				case *ast.Ident:
					return s.fields(importPath, declared.Name)
				case *ast.SelectorExpr:
					return s.fields(s.imported(importPath, declared.X.(*ast.Ident).Name), declared.Sel.Name)
				}
			}
		}
	}
	s.t.Errorf("%s has no struct %s", importPath, name)
	return nil
}

// imported returns the path of the package that another one imports under this name.
func (s *sources) imported(by, name string) string {
	for _, d := range s.declarations(by) {
		for _, spec := range d.Specs {
			if i, ok := spec.(*ast.ImportSpec); ok && strings.HasSuffix(i.Path.Value, "/"+name+`"`) {
				return strings.Trim(i.Path.Value, `"`)
			}
		}
	}
	return ""
}

// constant is one value of a string type.
type constant struct{ name, value, comment string }

// constants returns the constants of a type that these packages declare.
func (s *sources) constants(of reflect.Type, importPaths ...string) (list []constant) {
	for _, importPath := range importPaths {
		for _, d := range s.declarations(importPath) {
			for _, spec := range d.Specs {
				if c, ok := constantOf(d, spec, of, importPath); ok {
					list = append(list, c)
				}
			}
		}
	}
	return list
}

func constantOf(d *ast.GenDecl, spec ast.Spec, of reflect.Type, importPath string) (_ constant, isOfType bool) {
	v, ok := spec.(*ast.ValueSpec)
	if !ok || d.Tok != token.CONST || len(v.Values) != 1 {
		return constant{}, false
	}
	switch name := v.Type.(type) {
	case *ast.Ident:
		isOfType = name.Name == of.Name() && importPath == of.PkgPath()
	case *ast.SelectorExpr:
		isOfType = name.X.(*ast.Ident).Name+"."+name.Sel.Name == of.String()
	}
	literal, isLiteral := v.Values[0].(*ast.BasicLit)
	if !isOfType || !isLiteral {
		return constant{}, false
	}
	value, _ := strconv.Unquote(literal.Value) // the compiler has checked it
	comment := v.Doc
	if !d.Lparen.IsValid() {
		comment = d.Doc
	}
	return constant{v.Names[0].Name, value, oneLine(comment)}, value != ""
}

func oneLine(comment *ast.CommentGroup) string {
	return strings.Join(strings.Fields(comment.Text()), " ")
}
