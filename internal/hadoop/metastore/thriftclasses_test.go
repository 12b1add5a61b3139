//go:build long

package metastore

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// release describes the Thrift classes of one release of Hive.
type release struct {
	version, artifact, libthrift string
	// structs has the fields of each struct. Those of a method are in METHOD_args and METHOD_result.
	structs map[string][]classField
}

type classField struct {
	id int16
	// kind is a type of Java in lower case, the name of a struct, or a container such as list:string.
	name, kind string
	isRequired bool
}

// readReleases fetches the classes with Maven.
func readReleases(t *testing.T) []release {
	const dependency = "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>" +
		"<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>"
	source, err := os.ReadFile("testdata/ThriftFields.java")
	if err != nil {
		t.Fatal(err)
	}
	releases := []release{
		{version: "1.2.2", artifact: "hive-metastore", libthrift: "0.9.3"},
		{version: "2.1.1", artifact: "hive-metastore", libthrift: "0.9.3"},
		{version: "2.3.9", artifact: "hive-metastore", libthrift: "0.9.3"},
		{version: "3.1.3", artifact: "hive-standalone-metastore", libthrift: "0.9.3"},
		{version: "4.0.1", artifact: "hive-standalone-metastore-common", libthrift: "0.16.0"},
		{version: "4.2.1", artifact: "hive-standalone-metastore-common", libthrift: "0.16.0"},
	}
	for i, r := range releases {
		pom := fmt.Sprintf("<project><modelVersion>4.0.0</modelVersion><groupId>weft.test</groupId><artifactId>thrift-classes</artifactId>"+
			"<version>1</version><packaging>pom</packaging><dependencies>"+strings.Repeat(dependency, 4)+"</dependencies></project>",
			"org.apache.hive", r.artifact, r.version, "org.apache.thrift", "libthrift", r.libthrift,
			"org.apache.thrift", "libfb303", "0.9.3", "org.slf4j", "slf4j-api", "1.7.10")
		command, err := cluster.JavaProgram(t.Context(), pom, "ThriftFields", string(source))
		if err != nil {
			t.Fatal(err)
		}
		var problems strings.Builder
		program := exec.CommandContext(t.Context(), command[0], command[1:]...)
		program.Stderr = &problems
		printed, err := program.Output()
		if err != nil {
			t.Fatalf("Hive %s: %v\n%s", r.version, err, &problems)
		}
		releases[i].structs = parseFields(string(printed))
	}
	return releases
}

func parseFields(printed string) map[string][]classField {
	structs := map[string][]classField{}
	for line := range strings.Lines(printed) {
		words := strings.Fields(line)
		if len(words) == 1 {
			structs[words[0]] = []classField{}
			continue
		}
		id, _ := strconv.Atoi(words[1]) // Java has printed a number
		structs[words[0]] = append(structs[words[0]], classField{int16(id), words[2], words[3], words[4] == "true"})
	}
	return structs
}

// numbers has the values of the numeric fields that weft reads. All others are 0, so a wrong id shows.
var numbers = map[string]int64{"state": lockAcquired, "lockid": 11, "txnid": 12, "createTime": 13, "numBuckets": 14, "success": 15}

// sample returns a value for a field, or nil for a type that weft never reads. A text is the name of its field.
func (r release) sample(name, kind string, depth int) thrift.Value {
	const maxDepth = 5
	switch elem, isList := strings.CutPrefix(kind, "list:"); {
	case kind == "string":
		return name
	case kind == "int":
		return int32(numbers[name])
	case kind == "long":
		return numbers[name]
	case kind == "boolean":
		return slices.Contains([]string{"enable_cstr", "storedAsSubDirectories"}, name)
	case kind == "map:string:string":
		return thrift.StringMap(map[string]string{"of": name})
	case kind == "list:string":
		return thrift.Strings(name)
	case isList:
		item, isStruct := r.sample(name, elem, depth).(thrift.Struct)
		if !isStruct {
			return nil
		}
		return thrift.Structs(item)
	case r.structs[kind] == nil || depth > maxDepth:
		return nil
	}
	s := thrift.Struct{}
	for _, f := range r.structs[kind] {
		value := r.sample(f.name, f.kind, depth+1)
		if value != nil {
			s = append(s, thrift.Field{ID: f.id, Value: value})
		}
	}
	return s
}

// success returns the result of a method that has succeeded.
func (r release) success(method string) thrift.Struct {
	switch method {
	case "getVersion":
		return thrift.Struct{{Value: pick.If(majorOf(r.version) < 4, unnamedRelease, r.version)}}
	case "get_delegation_token":
		return thrift.Struct{{Value: token.Token{Kind: "kind"}.EncodeURL()}}
	case "get_databases":
		return thrift.Struct{{Value: thrift.Strings("dbName")}}
	}
	for _, f := range r.structs[method+"_result"] {
		value := r.sample(f.name, f.kind, 0)
		if f.id == 0 && value != nil {
			return thrift.Struct{{Value: value}}
		}
	}
	return thrift.Struct{}
}

// fits reports whether a server reads a value as a field of this kind.
func (r release) fits(value thrift.Value, kind string) bool {
	switch v := value.(type) {
	case *thrift.List:
		elem, isList := strings.CutPrefix(kind, "list:")
		zero := map[thrift.Type]thrift.Value{thrift.TypeString: "", thrift.TypeI32: int32(0), thrift.TypeI64: int64(0), thrift.TypeStruct: thrift.Struct{}}
		return isList && r.fits(zero[v.Elem], elem)
	case *thrift.Map:
		return kind == "map:string:string" && v.Key == thrift.TypeString && v.Elem == thrift.TypeString
	case thrift.Struct:
		return r.structs[kind] != nil
	}
	return kind == map[string]string{"string": "string", "bool": "boolean", "int16": "short", "int32": "int", "int64": "long"}[fmt.Sprintf("%T", value)]
}

// describe prints a value with the names of its fields. A field that the server skips is printed as skipped:ID. A missing
// required field is an error.
func (r release) describe(t *testing.T, value thrift.Value, kind string) string {
	var parts []string
	switch v := value.(type) {
	case *thrift.List:
		for _, item := range v.Items {
			parts = append(parts, r.describe(t, item, strings.TrimPrefix(kind, "list:")))
		}
		return "[" + strings.Join(parts, " ") + "]"
	case *thrift.Map:
		return fmt.Sprint(v.Pairs)
	case thrift.Struct:
		fields := r.structs[kind]
		for _, f := range fields {
			if f.isRequired && !slices.ContainsFunc(v, func(sent thrift.Field) bool { return sent.ID == f.id && r.fits(sent.Value, f.kind) }) {
				t.Errorf("Hive %s requires %s.%s", r.version, kind, f.name)
			}
		}
		for _, sent := range v {
			at := slices.IndexFunc(fields, func(f classField) bool { return f.id == sent.ID && r.fits(sent.Value, f.kind) })
			switch {
			case at < 0:
				parts = append(parts, fmt.Sprint("skipped:", sent.ID))
			case fields[at].name == "createTime" || fields[at].name == "hostname":
				parts = append(parts, fields[at].name)
			default:
				parts = append(parts, fields[at].name+"="+r.describe(t, sent.Value, fields[at].kind))
			}
		}
		return "{" + strings.Join(parts, " ") + "}"
	}
	return fmt.Sprint(value)
}
