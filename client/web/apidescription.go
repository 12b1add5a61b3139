package web

import (
	"cmp"
	"encoding"
	"encoding/json"
	"net/http"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/diff"
	"github.com/weft-hadoop/weft/client/internal/dirtyrows"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/verification"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/plugins"
)

// jsonObject is a part of the OpenAPI description.
type jsonObject = map[string]any

// apiDescription derives the OpenAPI description from the operations and their Go types.
func (c *call) apiDescription(*struct{}) (jsonObject, error) {
	schemas, paths := &apiSchemas{byName: jsonObject{}, names: map[reflect.Type]string{}}, map[string]jsonObject{}
	for _, o := range apiOperations() {
		if paths[apiRoot+o.path] == nil {
			paths[apiRoot+o.path] = jsonObject{}
		}
		paths[apiRoot+o.path][strings.ToLower(o.method)] = o.describe(schemas)
	}
	return jsonObject{
		"openapi": "3.1.0",
		"info": jsonObject{"title": "weft", "version": "1",
			"description": "The API of weft ui. Answers may get new keys. Requests with unknown fields or parameters are refused."},
		"security":   []jsonObject{{"token": []string{}}},
		"paths":      paths,
		"components": jsonObject{"schemas": schemas.byName, "securitySchemes": jsonObject{"token": jsonObject{"type": "http", "scheme": "bearer"}}},
	}, nil
}

func (o apiOperation) describe(schemas *apiSchemas) jsonObject {
	asJSON := func(schema jsonObject) jsonObject {
		return jsonObject{"application/json": jsonObject{"schema": schema}}
	}
	content := jsonObject{}
	if s, ok := reflect.Zero(o.answer).Interface().(streamed); ok {
		for _, mediaType := range s.mediaTypes() {
			content[mediaType] = jsonObject{"schema": jsonObject{"type": "string"}}
		}
	} else {
		content = asJSON(schemas.of(o.answer))
	}
	responses := jsonObject{"200": jsonObject{"description": "Done.", "content": content}}
	for status, doc := range apiStatuses(o) {
		responses[strconv.Itoa(status)] = jsonObject{"description": doc, "content": asJSON(schemas.of(reflect.TypeFor[apiFailure]()))}
	}
	parameters, members, required := []jsonObject{}, jsonObject{}, []string{}
	for _, f := range inputFields(o.input) {
		if f.place != "json" {
			parameters = append(parameters, jsonObject{"name": f.name, "in": f.place, "required": f.isRequired(), "description": f.Tag.Get("doc"), "schema": f.schema()})
		} else if members[f.name] = withDoc(f.schema(), f.StructField); f.isRequired() {
			required = append(required, f.name)
		}
	}
	summary, more, _ := strings.Cut(o.doc, ". ")
	if o.effect != shows {
		more = strings.TrimSpace(more + " A read-only server refuses it.")
	}
	described := jsonObject{"operationId": o.name, "summary": strings.TrimSuffix(summary, "."), "description": more, "x-role": o.role,
		"parameters": parameters, "responses": responses}
	if o.method != http.MethodGet && len(members) > 0 {
		described["requestBody"] = jsonObject{"required": len(required) > 0,
			"content": asJSON(jsonObject{"type": "object", "properties": members, "required": required, "additionalProperties": false})}
	}
	return described
}

// schema describes what readInput accepts.
func (f inputField) schema() jsonObject {
	whole := new(apiSchemas).of(f.Type)
	item := whole
	if items, ok := whole["items"].(jsonObject); ok {
		whole["minItems"], item = 1, items
	}
	if values := f.values(); len(values) > 0 {
		item["enum"] = values
	} else if item["type"] == "string" {
		item["minLength"] = 1
	}
	if low, high, ok := f.limits(); ok {
		item["minimum"], item["maximum"] = low, high
	}
	if value := f.Tag.Get("default"); value != "" {
		whole["default"] = f.jsonOf([]string{value})
	}
	return whole
}

func withDoc(schema jsonObject, f reflect.StructField) jsonObject {
	if doc := f.Tag.Get("doc"); doc != "" {
		schema["description"] = doc
	}
	return schema
}

// apiSchemas collects the JSON schemas of named structs.
type apiSchemas struct {
	byName jsonObject
	names  map[reflect.Type]string
}

// schemaNames names the schemas of the types whose Go names say too little without their packages. Generated clients have these
// names, so they must not change.
var schemaNames = map[reflect.Type]string{
	reflect.TypeFor[checks.Report]():       "CheckReport",
	reflect.TypeFor[dirtyrows.Group]():     "DirtyGroup",
	reflect.TypeFor[dirtyrows.Replayed]():  "DirtyReplay",
	reflect.TypeFor[dirtyrows.Rows]():      "DirtyRows",
	reflect.TypeFor[dirtyrows.Table]():     "DirtyTable",
	reflect.TypeFor[position.History]():    "PositionHistory",
	reflect.TypeFor[position.Start]():      "StartPosition",
	reflect.TypeFor[diff.Table]():          "TableDiff",
	reflect.TypeFor[verification.Table]():  "TableVerification",
	reflect.TypeFor[verification.Result](): "Verification",
	reflect.TypeFor[copyjob.Job]():         "Copy",
	reflect.TypeFor[accept.Question]():     "client.Question",
}

// apiDiagnostic is what a diag.Diagnostic marshals itself as.
type apiDiagnostic struct {
	Code     string         `json:"code"`
	Severity string         `json:"severity" doc:"error, warning or note."`
	File     string         `json:"file,omitempty"`
	Line     int            `json:"line,omitempty"`
	Column   int            `json:"column,omitempty"`
	Key      string         `json:"key,omitempty"`
	Message  string         `json:"message"`
	Hint     string         `json:"hint,omitempty"`
	Advice   plugins.Advice `json:"advice,omitzero"`
}

// of returns the schema of what encoding/json writes for a value that is not nil.
func (s *apiSchemas) of(t reflect.Type) jsonObject {
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.Pointer:
		return s.of(t.Elem())
	case t == reflect.TypeFor[diag.Diagnostic]():
		return s.of(reflect.TypeFor[apiDiagnostic]())
	case t == reflect.TypeFor[plugins.Advice]():
		return s.of(reflect.TypeFor[[]plugins.AdvicePart]())
	case t == reflect.TypeFor[time.Time]():
		return jsonObject{"type": "string", "format": "date-time"}
	case t.Kind() == reflect.Interface || t.Implements(reflect.TypeFor[json.Marshaler]()):
		return jsonObject{}
	case t.Kind() == reflect.String || t.Implements(reflect.TypeFor[encoding.TextMarshaler]()) || t == reflect.TypeFor[[]byte]():
		return jsonObject{"type": "string"}
	case t.Kind() == reflect.Bool:
		return jsonObject{"type": "boolean"}
	case zero.CanInt() || zero.CanUint():
		return jsonObject{"type": "integer", "format": "int64"}
	case zero.CanFloat():
		return jsonObject{"type": "number"}
	case t.Kind() == reflect.Slice || t.Kind() == reflect.Array:
		return jsonObject{"type": "array", "items": s.orNull(t.Elem())}
	case t.Kind() == reflect.Map:
		return jsonObject{"type": "object", "additionalProperties": s.orNull(t.Elem())}
	}
	if s.names[t] == "" {
		name := strings.TrimPrefix(t.Name(), "api")
		if name = cmp.Or(schemaNames[t], strings.ToUpper(name[:min(1, len(name))])+name[min(1, len(name)):]); s.byName[name] != nil || name == "" {
			name = path.Base(t.PkgPath()) + "." + cmp.Or(name, strconv.Itoa(len(s.names)))
		}
		members, required := jsonObject{}, []string{}
		schema := jsonObject{"type": "object", "properties": members}
		s.names[t], s.byName[name] = name, schema
		s.addMembers(t, members, &required)
		schema["required"] = required
	}
	return jsonObject{"$ref": "#/components/schemas/" + s.names[t]}
}

// orNull is of for a value that may be nil.
func (s *apiSchemas) orNull(t reflect.Type) jsonObject {
	schema := s.of(t)
	switch kind, name := t.Kind(), schema["type"]; {
	case kind != reflect.Pointer && kind != reflect.Slice && kind != reflect.Map || len(schema) == 0:
	case name != nil:
		schema["type"] = []any{name, "null"}
	default:
		return jsonObject{"anyOf": []jsonObject{schema, {"type": "null"}}}
	}
	return schema
}

// addMembers adds the fields of a struct. They hide those of the structs that it embeds.
func (s *apiSchemas) addMembers(t reflect.Type, members jsonObject, required *[]string) {
	var embedded []reflect.Type
	for f := range t.Fields() {
		tag := strings.Split(f.Tag.Get("json"), ",")
		switch name := cmp.Or(tag[0], f.Name); {
		case f.Anonymous && tag[0] == "":
			embedded = append(embedded, f.Type)
		case !f.IsExported() || name == "-" || members[name] != nil:
		case slices.Contains(tag, "omitempty") || slices.Contains(tag, "omitzero"):
			members[name] = withDoc(s.of(f.Type), f)
		default:
			members[name], *required = withDoc(s.orNull(f.Type), f), append(*required, name)
		}
	}
	for _, e := range embedded {
		if e.Kind() == reflect.Pointer { // nil leaves its members out
			s.addMembers(e.Elem(), members, new([]string))
		} else {
			s.addMembers(e, members, required)
		}
	}
}
