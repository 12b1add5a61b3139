package web

import (
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
)

const apiRoot = "/api/v1"

// operation is one action of the API. Its route and its part of the OpenAPI description follow from it.
type apiOperation struct {
	method, path string // the path is below apiRoot
	name, doc    string
	role         accounts.Role
	effect       effect
	input        reflect.Type // see inputField
	answer       reflect.Type
	handle       func(*call) error
}

// streamed is the answer of an operation that has written something else than JSON.
type streamed interface{ mediaTypes() []string }

func newOperation[In, Out any](pattern, name string, role accounts.Role, e effect, do func(*call, *In) (Out, error), doc string) apiOperation {
	method, path, _ := strings.Cut(pattern, " ")
	return apiOperation{method, path, name, doc, role, e, reflect.TypeFor[In](), reflect.TypeFor[Out](), func(c *call) error {
		in := new(In)
		if err := c.readInput(in); err != nil {
			return err
		}
		out, err := do(c, in)
		if _, isWritten := any(out).(streamed); isWritten || err != nil {
			return err
		}
		return c.json(http.StatusOK, out)
	}}
}

func apiOperations() []apiOperation {
	return slices.Concat(apiSiteOperations(), apiJobOperations(), apiRunOperations(), apiDirtyOperations(), apiScheduleOperations(), []apiOperation{
		newOperation("GET /openapi.json", "getDescription", viewers, shows, (*call).apiDescription, "Read this description."),
	})
}

func apiRoutes() (routes []urlRoute) {
	for _, o := range apiOperations() {
		routes = append(routes, urlRoute{o.method + " " + apiRoot + o.path, o.role, o.effect, o.handle})
	}
	return routes
}

// refuseAPIPath returns the error for a request of the API that no route takes.
func (c *call) refuseAPIPath() error {
	var allowed []string
	for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodPut} {
		other := *c.r
		other.Method = method
		if _, pattern := c.mux.Handler(&other); strings.HasPrefix(pattern, method+" ") {
			allowed = append(allowed, method)
		}
	}
	if len(allowed) == 0 {
		return c.refusal(http.StatusNotFound, "api.path", "api.seeDescription")
	}
	c.w.Header().Set("Allow", strings.Join(allowed, ", "))
	return c.refusal(http.StatusMethodNotAllowed, "api.method", "api.methodHint", c.r.Method, strings.Join(allowed, ", "))
}

// apiFailure is the answer to each request that has failed. It has the form of an error with -o json.
type apiFailure struct {
	Error       apiError              `json:"error"`
	ExitCode    int                   `json:"exit_code" doc:"What the command line would exit with."`
	Diagnostics []diag.Diagnostic     `json:"diagnostics,omitempty" doc:"All mistakes of a job."`
	Checks      []backend.CheckResult `json:"checks,omitempty" doc:"The checks before a start, if one has failed."`
}

type apiError struct {
	Code    string         `json:"code" doc:"A stable code, such as E7004."`
	Message string         `json:"message" doc:"What has failed, and the cause."`
	Hint    string         `json:"hint" doc:"What to do. It may be empty."`
	Notes   []string       `json:"notes,omitempty"`
	Advice  plugins.Advice `json:"advice,omitzero" doc:"The parts of the hint, with its remedies."`
}

// failAPI answers with an error. It tells a conflict and a passing fault from other errors that a page shows alike.
func (c *call) failAPI(status int, p *apierror.Error) error {
	switch {
	case status != http.StatusBadRequest && status != http.StatusUnprocessableEntity:
	case p.Diagnostics != nil:
		status = http.StatusUnprocessableEntity
	case p.Code == errcode.NoHadoopConf && c.r.Method == http.MethodGet:
		status = http.StatusNotFound
	case p.Code == errcode.Running || p.Code == errcode.Unfinished || p.Code == errcode.Exists:
		status = http.StatusConflict
	case p.ExitCode == errcode.ExitTemporary:
		status = http.StatusServiceUnavailable
	case p.Code != errcode.Usage:
		status = http.StatusUnprocessableEntity
	}
	return c.json(status, apiFailure{apiError{p.Code, p.Message, p.Hint, p.Notes, p.Advice}, p.ExitCode, p.Diagnostics, p.Checks})
}

// apiStatuses describes the statuses of errors.
func apiStatuses(o apiOperation) map[int]string {
	all := map[int]string{
		http.StatusBadRequest:          "The request is wrong.",
		http.StatusUnauthorized:        "The bearer token is missing or wrong.",
		http.StatusForbidden:           "The server is read-only, the token lacks the role, or a page of another origin has sent the request.",
		http.StatusNotFound:            "There is no such run, job file, connection or plugin, or no cluster.",
		http.StatusUnprocessableEntity: "The job has mistakes, or a source, a target or the cluster has refused.",
		http.StatusInternalServerError: "An unexpected error.",
		http.StatusServiceUnavailable:  "A source, a target or the cluster does not answer. Try again later.",
	}
	if o.method != http.MethodGet {
		maps.Copy(all, map[int]string{
			http.StatusConflict:              "The job file has changed, or the state of a run or a target forbids it.",
			http.StatusRequestEntityTooLarge: "The body is larger than 8 MiB.",
			http.StatusUnsupportedMediaType:  "The body is not application/json.",
		})
	}
	if o.effect&starts != 0 {
		all[http.StatusTooManyRequests] = "The server of a team has its limit of active runs. Try again later."
	}
	return all
}

// stream answers with what write writes. After an error in the middle it breaks the connection, so that no client takes
// a part for the whole.
func (c *call) stream(mediaType string, write func(*startedWriter) error) error {
	c.w.Header().Set("Content-Type", mediaType+"; charset=utf-8")
	w := &startedWriter{w: c.w}
	err := write(w)
	if err != nil && w.started {
		panic(http.ErrAbortHandler) // the only way in net/http to break the connection
	}
	return err
}

// startedWriter notes whether an answer has begun.
type startedWriter struct {
	w       http.ResponseWriter
	started bool
}

// Write implements io.Writer.
func (s *startedWriter) Write(p []byte) (int, error) {
	s.started = true
	return s.w.Write(p)
}
