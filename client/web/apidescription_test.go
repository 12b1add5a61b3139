package web

import (
	"maps"
	"mime"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/tidwall/gjson"
)

// apiUser holds each request and answer against the description that the server serves.
type apiUser struct {
	*testUI
	description gjson.Result
	schemas     *jsonschema.Compiler
	// succeeded has the patterns of the operations that have answered with 200.
	succeeded map[string]bool
	// secrets must not be in any answer.
	secrets []string
}

func parseJSON(t *testing.T, text string) any {
	t.Helper()
	value, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
	if err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	return value
}

func newAPIUser(t *testing.T, changes ...func(*Options)) *apiUser {
	return apiUserOf(t, newTestUI(t, changes...))
}

func apiUserOf(t *testing.T, ui *testUI) *apiUser {
	u := &apiUser{testUI: ui, schemas: jsonschema.NewCompiler(), succeeded: map[string]bool{}, secrets: []string{testToken}}
	text := u.get(apiRoot + "/openapi.json").want(200).Text
	document := parseJSON(t, text).(jsonObject)
	for _, schema := range document["components"].(jsonObject)["schemas"].(jsonObject) {
		schema.(jsonObject)["additionalProperties"] = false // later versions may add keys, but this one must describe all
	}
	u.description = gjson.Parse(text)
	u.schemas.AssertFormat()
	if err := u.schemas.AddResource("urn:api", document); err != nil {
		t.Fatal(err)
	}
	return u
}

// schemaAt compiles a schema of an operation. It returns nil if the description has none there.
func (u *apiUser) schemaAt(pattern string, steps ...string) *jsonschema.Schema {
	u.t.Helper()
	method, path, _ := strings.Cut(pattern, " ")
	place, found := "urn:api#", u.description
	for _, step := range slices.Concat([]string{"paths", path, strings.ToLower(method)}, steps, []string{"schema"}) {
		place, found = place+"/"+url.PathEscape(strings.ReplaceAll(step, "/", "~1")), found.Get(gjson.Escape(step))
	}
	if !found.Exists() {
		return nil
	}
	schema, err := u.schemas.Compile(place)
	if err != nil {
		u.t.Fatal(err)
	}
	return schema
}

// call sends a request such as "GET /runs", and wants a status and texts. It returns the JSON of the answer.
func (u *apiUser) call(request, body string, status int, texts ...string) gjson.Result {
	u.t.Helper()
	return gjson.Parse(u.answer(request, body).want(status, texts...).Text)
}

func (u *apiUser) answer(request, body string) testAnswer {
	u.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r := u.newRequest(method, apiRoot+path, strings.NewReader(body))
	_, pattern := u.mux.Handler(r)
	a := u.serve(r).lacks(u.secrets...)
	mediaType, _, _ := mime.ParseMediaType(a.Header.Get("Content-Type"))
	schema := u.schemaAt(pattern, "responses", strconv.Itoa(a.StatusCode), "content", mediaType)
	if schema == nil {
		u.t.Fatalf("%s: status %d with %s is not described: %s", request, a.StatusCode, mediaType, a.Text)
	}
	if mediaType == "application/json" {
		if err := schema.Validate(parseJSON(u.t, a.Text)); err != nil {
			u.t.Fatalf("%s: %v\n%s", request, err, a.Text)
		}
	}
	if a.StatusCode == http.StatusOK {
		if u.succeeded[pattern] = true; body != "" {
			if err := u.schemaAt(pattern, "requestBody", "content", "application/json").Validate(parseJSON(u.t, body)); err != nil {
				u.t.Fatalf("%s was accepted: %v", request, err)
			}
		}
	}
	return a
}

// described returns the patterns of all operations in the description.
func (u *apiUser) described() (patterns []string) {
	for path, methods := range u.description.Get("paths").Map() {
		for method := range methods.Map() {
			patterns = append(patterns, strings.ToUpper(method)+" "+path)
		}
	}
	return slices.Sorted(slices.Values(patterns))
}

func TestDescriptionHasExactlyTheRoutes(t *testing.T) {
	u := newAPIUser(t)
	var served []string
	for _, r := range u.routes {
		if strings.Contains(r.pattern, " /api/") {
			served = append(served, r.pattern)
		}
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(served)), u.described()); diff != "" {
		t.Errorf("-served +described:\n%s", diff)
	}
	names := map[string]bool{}
	for path, methods := range u.description.Get("paths").Map() {
		for method, o := range methods.Map() {
			names[o.Get("operationId").Str] = true
			var inPath []string
			for i, p := range o.Get("parameters").Array() {
				u.schemaAt(method+" "+path, "parameters", strconv.Itoa(i))
				if p.Get("in").Str == "path" {
					inPath = append(inPath, "{"+p.Get("name").Str+"}")
				}
			}
			if !slices.Equal(inPath, regexp.MustCompile(`\{\w+\}`).FindAllString(path, -1)) {
				t.Errorf("%s %s describes the parameters %v", method, path, inPath)
			}
		}
	}
	if len(names) != len(served) {
		t.Errorf("%d operations have the names %v", len(served), slices.Sorted(maps.Keys(names)))
	}
}

func TestEveryOperationRefusesUnknownInput(t *testing.T) {
	u := newAPIUser(t)
	for _, pattern := range u.described() {
		request := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(strings.Replace(pattern, apiRoot, "", 1), "x")
		u.call(request+"?colour=red", "", 400, `parameter \"colour\" is unknown`)
		u.call(request, `{"colour": "red"}`, 400, `field \"colour\" is unknown`)
	}
}

func TestAPIRefusesWrongInput(t *testing.T) {
	u := newAPIUser(t)
	for _, c := range [][3]string{
		{"GET /runs?limit=0", "", "range 1 … 1000"},
		{"GET /runs?limit=1.5", "", "valid integer"},
		{"GET /runs?limit=", "", "valid integer"},
		{"GET /runs?limit=null", "", "valid integer"},
		{"GET /runs?offset=99999999999999999999", "", "valid integer"},
		{"GET /runs?limit=1&limit=2", "", "twice"},
		{"GET /runs?state=failed", "", "FAILED, KILLED"},
		{"GET /runs?job=", "", "empty value"},
		{"GET /runs?job=%ff", "", "valid string"},
		{"GET /runs?job=a;b", "", "cannot be read"},
		{"GET /runs/a?values=yes", "", "valid boolean"},
		{"POST /runs", "", "neither"},
		{"POST /runs", `{"file": "a.json", "run_id": ""}`, "empty value"},
		{"POST /runs", `{"file": "a.json", "run_id": null}`, "valid string"},
		{"POST /runs", `{"file": "a.json", "Run_ID": "a"}`, "unknown"},
		{"POST /runs", `{"file": "a.json", "file": "b.json"}`, "twice"},
		{"POST /runs", `{"file": "a.json", "params": {"day": "1", "day": "2"}}`, "twice"},
		{"POST /runs", `{"file": "a.json", "params": {"day": null}}`, "valid object"},
		{"POST /runs", `{"file": "a.json", "params": {"day": 1}}`, "valid object"},
		{"POST /runs", `{"file": "a.json", "again": "2"}`, "without"},
		{"POST /runs", `{"file": "a.json", "accept_deleted": true}`, "without"},
		{"POST /runs", `{"file": "a.json"} {}`, "one JSON object"},
		{"POST /runs", "{\"file\": \"\xff\"}", "UTF-8"},
		{"POST /runs", `null`, "one JSON object"},
		{"POST /runs", `{"file": "../a.json"}`, "inside the job folder"},
		{"GET /jobs/.weft%2Fsite.json", "", "inside the job folder"},
		{"PUT /jobs/a.sh", `{"text": "x"}`, "ends in .json"},
		{"PUT /jobs/a.json", `{}`, `lacks \"text\"`},
		{"POST /copy", `{"source": "a.csv", "target": "b.csv", "tables": []}`, "empty value"},
		{"POST /copy", `{"source": "a.csv", "target": "b.csv", "mask": ["a", null]}`, "empty value"},
		{"POST /runs/a/resume", `{"error_percentage": 100.5}`, "range"},
	} {
		u.call(c[0], c[1], 400, c[2], `"code":"E2001"`)
	}
	for _, request := range []string{"GET /runs/a", "GET /runs/a?backend=local", "GET /runs?backend=yarn", "POST /runs/a/kill?backend=yarn",
		"GET /jobs/a.json", "GET /plugins/a", "POST /connections/a/test", "POST /connections/%2Ftmp/tables"} {
		u.call(request, "", 404)
	}
	u.get(apiRoot+"/nothing").want(404, `"hint":"GET /api/v1/openapi.json`)
	if allow := u.serve(u.newRequest("DELETE", apiRoot+"/runs", nil)).want(405, `"code":"E2001"`).Header.Get("Allow"); allow != "GET, POST" {
		t.Errorf("Allow is %q", allow)
	}
	form := u.newRequest("POST", apiRoot+"/runs", strings.NewReader("file=a.json"))
	form.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	u.serve(form).want(415, "application/json")
}
