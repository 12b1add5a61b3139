package api

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// The kinds of an Error, for errors.Is.
var (
	ErrNotFound = errors.New("the object does not exist")
	ErrExists   = errors.New("the object exists already")
	// ErrConflict says that the object has another version or UID than the call expects.
	ErrConflict = errors.New("the object has changed")
	// ErrUnauthorized says that the login has failed.
	ErrUnauthorized = errors.New("the login was refused")
	// ErrForbidden is the answer of RBAC, of a quota, and of most admission controllers.
	ErrForbidden = errors.New("the call is forbidden")
	// ErrQuota is also ErrForbidden: a ResourceQuota has no room for the object.
	ErrQuota = errors.New("a quota is exceeded")
	// ErrInvalid says that the server does not accept the content of the call.
	ErrInvalid = errors.New("the object is invalid")
	// ErrUnavailable says that no answer has come, or that the server cannot answer now. The call may have had its effect.
	ErrUnavailable = errors.New("the API server is not available")
)

// Error is a call that has failed.
type Error struct {
	// Step names the call, such as "create pods".
	Step string
	// Code is the HTTP status; 0 without an answer. Reason and Message are those of the server.
	Code            int
	Reason, Message string

	cause      error // without an answer
	retryAfter time.Duration
}

// Error implements error.
func (e *Error) Error() string { return e.Step + ": " + e.Message }

// Unwrap returns the error of the connection, if there is one.
func (e *Error) Unwrap() error { return e.cause }

// Is reports whether the error is of a kind.
func (e *Error) Is(kind error) bool {
	switch kind {
	case ErrNotFound:
		return e.Code == http.StatusNotFound
	case ErrExists:
		return e.Reason == "AlreadyExists"
	case ErrConflict:
		return e.Code == http.StatusConflict && e.Reason != "AlreadyExists"
	case ErrUnauthorized:
		return e.Code == http.StatusUnauthorized || isLoginFailure(e.cause)
	case ErrForbidden:
		return e.Code == http.StatusForbidden
	case ErrQuota:
		return e.Code == http.StatusForbidden && strings.Contains(e.Message, "exceeded quota")
	case ErrInvalid:
		return e.Code == http.StatusBadRequest || e.Code == http.StatusUnprocessableEntity || e.Code == http.StatusRequestEntityTooLarge
	case ErrUnavailable:
		var untrusted *tls.CertificateVerificationError
		return e.Code == 0 && !errors.As(e.cause, &untrusted) && !isLoginFailure(e.cause) || e.Code == http.StatusTooManyRequests || e.Code >= 500
	}
	return false
}

// isLoginFailure reports whether the login program of a kubeconfig has failed. client-go has no type for that.
func isLoginFailure(err error) bool {
	return err != nil && strings.HasPrefix(err.Error(), "getting credentials: ")
}

func (c *Client) unanswered(r request, err error) error {
	if wrapper, ok := errors.AsType[*url.Error](err); ok {
		err = wrapper.Err
	}
	if isLoginFailure(err) {
		return &Error{Step: r.what, Message: fmt.Sprintf("log in to %s: %v", c.Server, err), cause: err}
	}
	return &Error{Step: r.what, Message: fmt.Sprintf("no answer from %s: %v", c.Server, err), cause: err}
}

// refusal reads the Status in an answer. A proxy may answer with other text.
func refusal(r request, response *http.Response) error {
	var status struct{ Reason, Message string }
	text, _ := io.ReadAll(io.LimitReader(response.Body, 64<<10)) // the code says enough without it
	if json.Unmarshal(text, &status) != nil {
		status.Message = strings.TrimSpace(response.Status + " " + string(text[:min(len(text), 200)]))
	}
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After")) // 0 without the header
	return &Error{Step: r.what, Code: response.StatusCode, Reason: status.Reason, Message: cmp.Or(status.Message, response.Status),
		retryAfter: time.Duration(seconds) * time.Second}
}
