package elasticsearch

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

var errOtherServer = errors.New("the answer is not one of Elasticsearch or OpenSearch")

// serverError is the server's refusal of a request, or of one document of a bulk request.
type serverError struct {
	status int
	kind   string // "mapper_parsing_exception"
	reason string
	wait   time.Duration // Retry-After
}

func (e *serverError) Error() string {
	if e.kind == "" {
		return fmt.Sprintf("%s (status %d)", e.reason, e.status)
	}
	return fmt.Sprintf("%s: %s (status %d)", e.kind, e.reason, e.status)
}

// maxReasonBytes bounds a reason, which may quote a whole value.
const maxReasonBytes = 600

func shorten(reason string) string {
	if len(reason) <= maxReasonBytes {
		return reason
	}
	return strings.ToValidUTF8(reason[:maxReasonBytes], "") + "..."
}

// newServerError reads the member "error" of an answer.
func newServerError(status int, e gjson.Result) *serverError {
	reason := shorten(e.Str + e.Get("reason").Str)
	first := e.Get("caused_by")
	for first.Get("caused_by").Exists() {
		first = first.Get("caused_by")
	}
	for _, cause := range []string{e.Get("root_cause.0.reason").Str, first.Get("reason").Str} {
		if cause = shorten(cause); !strings.Contains(reason, cause) {
			reason += ": " + cause
		}
	}
	reason = cmp.Or(reason, http.StatusText(status))
	return &serverError{status: status, kind: strings.Clone(e.Get("type").Str), reason: strings.Clone(reason)}
}

func responseError(response *http.Response, body string) *serverError {
	e := newServerError(response.StatusCode, gjson.Get(body, "error"))
	if seconds, err := strconv.Atoi(response.Header.Get("Retry-After")); err == nil {
		e.wait = time.Duration(seconds) * time.Second
	}
	return e
}

// statusOf returns the HTTP status of an error; 0 if the server has not answered.
func statusOf(err error) int {
	if e, ok := errors.AsType[*serverError](err); ok {
		return e.status
	}
	return 0
}

func isKind(err error, kind string) bool {
	e, ok := errors.AsType[*serverError](err)
	return ok && e.kind == kind
}

// unlessForbidden drops the error of a step that the job can do without.
func unlessForbidden(err error) error {
	if statusOf(err) == http.StatusForbidden {
		return nil
	}
	return err
}

// classify gives the error of a request its class, reason and hint.
func classify(op string, err error) error {
	if _, ok := errors.AsType[*plugins.Error](err); ok {
		return fmt.Errorf("%s: %w", op, err)
	}
	e := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: op, Err: err}
	var refusal *serverError
	switch {
	case errors.As(err, &refusal):
		e.Class, e.Reason, e.Hint = refusal.meaning()
		e.Wait = refusal.wait
	case errors.As(err, new(*tls.CertificateVerificationError)), errors.As(err, new(x509.UnknownAuthorityError)):
		e.Reason, e.Hint = plugins.ReasonAuth, "name the file of the certificate authority in tls.ca; tls.serverName sets the name that the certificate must have"
	case errors.As(err, new(tls.RecordHeaderError)):
		e.Hint = "the server does not use TLS: begin the address with http://"
	case errors.Is(err, errOtherServer), strings.Contains(err.Error(), "malformed HTTP"):
		e.Hint = "name the HTTP port of a node, usually 9200"
	case errors.Is(err, context.DeadlineExceeded):
		e.Class, e.Reason, e.Hint = plugins.Transient, plugins.ReasonTimeout, `check the address and the load of the cluster; "timeout" allows more time`
	case errors.Is(err, io.EOF):
		e.Class, e.Reason, e.Hint = plugins.Transient, plugins.ReasonUnreachable, "the server closed the connection; if it uses TLS, begin the address with https://"
	default:
		e.Class, e.Reason = plugins.Transient, plugins.ReasonUnreachable
	}
	return e
}

func (e *serverError) meaning() (_ plugins.Class, _ plugins.Reason, hint string) {
	blocked := e.kind == "cluster_block_exception"
	switch {
	case blocked && strings.Contains(e.reason, "/12/"): // has status 429, but waiting does not help
		return plugins.Fatal, plugins.ReasonSpace, "free disk space on the nodes, see that index.blocks.read_only_allow_delete is gone, then resume the run"
	case blocked && e.status == http.StatusForbidden:
		return plugins.Fatal, plugins.ReasonPermission, "remove the block from the index (settings index.blocks.*)"
	case e.status == http.StatusUnauthorized:
		return plugins.Fatal, plugins.ReasonAuth, "check username and password, or apiKey"
	case e.status == http.StatusForbidden:
		return plugins.Fatal, plugins.ReasonPermission, "grant the user this privilege"
	case e.status == http.StatusNotFound && (strings.HasPrefix(e.kind, "search_") || e.kind == "shard_not_found_exception"):
		return plugins.Transient, plugins.ReasonUnreachable, "" // the node has lost the scroll or point in time
	case e.status == http.StatusNotFound:
		return plugins.Fatal, plugins.ReasonNotFound, ""
	case e.status >= 500, e.status == http.StatusTooManyRequests, e.status == http.StatusConflict, e.status == http.StatusRequestTimeout:
		return plugins.Transient, plugins.ReasonUnreachable, ""
	}
	return plugins.Fatal, plugins.ReasonConfig, ""
}

// Refusals of a document with status 400 that are not caused by its content.
var (
	indexFaultKinds   = []string{"index_closed_exception", "invalid_index_name_exception", "validation_exception", "invalid_type_name_exception"}
	indexFaultReasons = []string{"pipeline with id", "no write index", "only write ops", "Rejecting mapping update", "Validation Failed"}
)

var fieldInReason = lazyregexp.New(`field(?: \[|=")([^\]"]+)`)

// asRow converts the refusal of a document to a dirty row. ok is false if the document is
// not the cause.
func (e *serverError) asRow() (row plugins.RowError, ok bool) {
	row = plugins.RowError{Code: plugins.RowConstraint, Cause: e.Error()}
	switch {
	case e.kind == "document_missing_exception", e.kind == "fail_processor_exception":
	case e.status != http.StatusBadRequest, slices.Contains(indexFaultKinds, e.kind),
		slices.ContainsFunc(indexFaultReasons, func(start string) bool { return strings.HasPrefix(e.reason, start) }):
		return row, false
	case strings.Contains(e.reason, "immense term"):
		row.Code = plugins.RowTooLong
	case strings.HasSuffix(e.kind, "parsing_exception"):
		row.Code = plugins.RowConversion
	}
	if match := fieldInReason().FindStringSubmatch(e.reason); match != nil {
		row.Column = match[1]
	}
	return row, true
}
