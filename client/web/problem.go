package web

import (
	"errors"
	"net/http"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/page"
)

// statusError is an error with its own HTTP status.
type statusError struct {
	status  int
	problem *apierror.Error
}

// Error implements error.
func (e *statusError) Error() string { return e.problem.Message }

// Unwrap returns the problem.
func (e *statusError) Unwrap() error { return e.problem }

// refusal returns the error for a bad request. message and hint are keys of texts, and both get args. hint may be empty.
func (c *call) refusal(status int, message, hint string, args ...any) error {
	problem := &apierror.Error{Code: errcode.Usage, ExitCode: errcode.ExitUsage, Message: c.text(message, args...)}
	if hint != "" {
		problem.Hint = c.text(hint, args...)
	}
	return &statusError{status, problem}
}

// inWords returns an error of the scheduler as an argument of a text.
func (c *call) inWords(err error) string {
	switch refusal := job.RefusalOf(err); {
	case c.lang == page.English:
		return err.Error()
	case refusal != "":
		return c.text("refusal." + string(refusal))
	}
	return c.text("named.original", c.text("named.unexplained"), err.Error())
}

// problemOf returns any error without secrets, for the template "problem". It returns nil for nil.
func (s *Server) problemOf(err error) *apierror.Error {
	if err == nil {
		return nil
	}
	if problem, ok := errors.AsType[*apierror.Error](err); ok {
		return problem
	}
	r := errcode.ReportOf(err)
	return &apierror.Error{Code: r.Code, ExitCode: r.Exit, Message: s.mask.Text(r.Message), Hint: s.mask.Text(r.Hint),
		Facts: job.FactsOf(err).Brief().Masked(s.mask.Text)}
}

// statusOf returns the HTTP status of an error.
func statusOf(err error, problem *apierror.Error) int {
	if own, ok := errors.AsType[*statusError](err); ok {
		return own.status
	}
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return http.StatusRequestEntityTooLarge
	}
	switch {
	case problem.Code == errcode.UnknownApp:
		return http.StatusNotFound
	case problem.Code == errcode.Bug || problem.Code == errcode.Unclassed:
		return http.StatusInternalServerError
	case problem.ExitCode == errcode.ExitUsage:
		return http.StatusBadRequest
	}
	return http.StatusUnprocessableEntity
}

// fail answers with an error: as JSON, as a fragment or as a page.
func (c *call) fail(err error) {
	problem := c.problemOf(err)
	status := statusOf(err, problem)
	c.w.Header().Set("Weft-Error", problem.Code)
	c.w.Header().Del("Content-Disposition")
	switch {
	case c.isAPI():
		err = c.failAPI(status, problem)
	case !c.isFragment() && c.user.Role == "":
		err = c.loginPage(status, "/", problem.Message+" "+problem.Hint)
	case !c.isFragment():
		err = c.pageWithStatus(status, view{Title: c.text("layout.error"), Template: "layout.error", Data: problem})
	case status == http.StatusUnauthorized || status == http.StatusForbidden || status == http.StatusRequestEntityTooLarge || status >= 500:
		err = c.render(status, "problem", problem)
	default: // a wrong password is an ordinary answer, and does not belong in the browser's console
		err = c.fragment("problem", problem)
	}
	if err != nil {
		http.Error(c.w, problem.Message+"\n"+err.Error(), http.StatusInternalServerError)
	}
}
