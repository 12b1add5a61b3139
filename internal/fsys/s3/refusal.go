package s3

import (
	"cmp"
	"crypto/tls"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// refusal is an answer of the store that is an error. The answer to HEAD has no Code.
type refusal struct {
	Code, Message, Region string

	status     int
	date       time.Time
	retryAfter time.Duration
	// is and hint are set by explain.
	is   error
	hint string
}

func readRefusal(resp *http.Response) *refusal {
	defer resp.Body.Close()
	r := &refusal{status: resp.StatusCode}
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 64<<10)) // the status alone is an answer
	if xml.Unmarshal(body, r) != nil {
		r.Code, r.Message, r.Region = "", "", ""
	}
	r.Region = cmp.Or(resp.Header.Get("X-Amz-Bucket-Region"), r.Region)
	r.date, _ = http.ParseTime(resp.Header.Get("Date")) // zero without one
	if seconds, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil {
		r.retryAfter = min(time.Duration(seconds)*time.Second, pauses.Most)
	}
	return r
}

func (r *refusal) Error() string {
	text := fmt.Sprintf("the store answers %d %s", r.status, cmp.Or(r.Code, http.StatusText(r.status)))
	if r.Message != "" {
		text += " (" + strings.TrimSuffix(r.Message, ".") + ")"
	}
	if r.hint != "" {
		text += "; " + r.hint
	}
	return text
}

func (r *refusal) Unwrap() error { return r.is }

func (r *refusal) has(codes ...string) bool { return slices.Contains(codes, r.Code) }

// refusedWith reports whether err is a refusal with one of the codes.
func refusedWith(err error, codes ...string) bool {
	var r *refusal
	return errors.As(err, &r) && r.has(codes...)
}

// statusOf returns the status of a refusal; 0 for other errors.
func statusOf(err error) int {
	var r *refusal
	if !errors.As(err, &r) {
		return 0
	}
	return r.status
}

func (r *refusal) isThrottling() bool {
	return r.status == http.StatusTooManyRequests || r.status == http.StatusServiceUnavailable && r.Code == "" ||
		r.has("SlowDown", "SlowDownRead", "SlowDownWrite", "Throttling", "ThrottlingException", "RequestLimitExceeded", "TooManyRequests",
			"KMS.ThrottlingException", "QpsLimitExceeded", "DownloadTrafficRateLimitExceeded", "UploadTrafficRateLimitExceeded")
}

func (r *refusal) isFull() bool {
	return r.status == http.StatusInsufficientStorage || r.has("QuotaExceeded", "XMinioAdminBucketQuotaExceeded", "InsufficientStorageSpace")
}

func (r *refusal) isUnsupported() bool {
	return r.status == http.StatusNotImplemented || r.has("NotImplemented")
}

func (r *refusal) isTemporary() bool {
	return r.isThrottling() || r.status >= 500 && !r.isFull() && !r.isUnsupported() || r.status == http.StatusRequestTimeout ||
		r.has("InternalError", "ServiceUnavailable", "RequestTimeout", "IncompleteBody", "BadDigest", "ConditionalRequestConflict", "OperationAborted")
}

// isExpired reports whether new keys may help.
func (r *refusal) isExpired() bool {
	return r.has("ExpiredToken", "TokenRefreshRequired", "SecurityTokenExpired", "InvalidTokenId", "InvalidAccessKeyId")
}

func (r *refusal) isWrongRegion(tried string) bool {
	return r.Region != "" && r.Region != tried && !strings.ContainsAny(r.Region, "./:@") &&
		(r.status/100 == 3 || r.status == http.StatusBadRequest && r.has("", "AuthorizationHeaderMalformed", "InvalidRegion", "IllegalLocationConstraintException"))
}

// longestSkew is the difference of clocks that stores accept.
const longestSkew = 15 * time.Minute

// explain adds what a final refusal means, and what the user can do.
func (f *FS) explain(r *refusal, x *exchange) error {
	endpoint := fmt.Sprintf("%s (%s)", f.endpointIn(x.region), f.endpointOrigin)
	skew := time.Since(r.date).Round(time.Second)
	switch {
	case r.has("NoSuchBucket"): // not ErrNotExist, which may count as an empty folder
		r.hint = fmt.Sprintf("%s has no bucket %q: correct the name or the endpoint, or create the bucket", endpoint, f.bucket)
	case r.status == http.StatusNotFound && r.has("", "NoSuchKey", "NoSuchUpload"), r.has("NoSuchUpload"):
		r.is = fs.ErrNotExist
	case r.status == http.StatusPreconditionFailed, r.has("PreconditionFailed", "FileAlreadyExists", "ObjectAlreadyExists"):
		r.is = errCondition
	case r.isFull():
		r.is = fsys.ErrNoSpace
	case r.isUnsupported():
		r.is = fsys.ErrUnsupported
	case r.has("RequestTimeTooSkewed"), r.status == http.StatusForbidden && !r.date.IsZero() && skew.Abs() > longestSkew:
		r.is, r.hint = fsys.ErrLogin, "the clocks of this machine and of the store differ"
		if !r.date.IsZero() {
			r.hint += " by " + skew.Abs().String()
		}
		r.hint += ": set the clock, for example with NTP"
	case r.isWrongRegion(x.region):
		r.hint = fmt.Sprintf("the bucket is in the region %s, not in %s (%s): set %s to %s", r.Region, x.region,
			cmp.Or(f.regionOrigin, f.endpointOrigin), f.vendor.regionKey(), r.Region)
	case r.status/100 == 3, r.has("AuthorizationHeaderMalformed"):
		r.hint = fmt.Sprintf("the bucket is not at %s in the region %s: correct the endpoint or the region", endpoint, x.region)
	case r.has("InvalidAccessKeyId"):
		r.is, r.hint = fsys.ErrLogin, fmt.Sprintf("%s does not know the access key that belongs to %s: correct the key or the endpoint", endpoint, x.keys.Origin)
	case r.has("SignatureDoesNotMatch"):
		r.is, r.hint = fsys.ErrLogin, fmt.Sprintf("the secret key from %s is wrong, or a proxy changes the requests", x.keys.Origin)
	case r.isExpired(), r.has("InvalidToken", "InvalidSecurityToken"):
		r.is, r.hint = fsys.ErrLogin, fmt.Sprintf("the session token from %s is not valid any more: get new credentials, and resume the run", x.keys.Origin)
	case r.has("InvalidObjectState"):
		r.hint = "the object is archived: restore it first"
	case r.status == http.StatusForbidden, r.status == http.StatusUnauthorized, r.has("AccessDenied"):
		r.is, r.hint = fs.ErrPermission, fmt.Sprintf("allow %s in the bucket %s for the credentials from %s", x.call.permission, f.bucket, x.keys.Origin)
	}
	if r.is == nil && r.hint != "" {
		return misconfigured(r)
	}
	return r
}

// misconfigured marks an error that no further attempt can cure.
func misconfigured(err error) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: err}
}

// errCondition is the refusal of a conditional request.
var errCondition = errors.New("the condition of the request does not hold")

// explainConnection adds what the user can do to a final failure without an answer.
func (f *FS) explainConnection(err error) error {
	var certificate *tls.CertificateVerificationError
	var plain tls.RecordHeaderError
	var dns *net.DNSError
	switch {
	case errors.Is(err, errNoStore):
		return misconfigured(fmt.Errorf("%s (%s) %w; it may be the port of a web console", f.endpointIn(f.currentRegion()), f.endpointOrigin, errNoStore))
	case errors.As(err, &certificate):
		return fmt.Errorf("%w: %w; for a private CA, name its PEM file in AWS_CA_BUNDLE, or add it to the truststore of ssl-client.xml", fsys.ErrLogin, err)
	case errors.As(err, &plain):
		return misconfigured(fmt.Errorf("%w; the endpoint (%s) does not speak TLS: begin it with http://", err, f.endpointOrigin))
	case errors.As(err, &dns) && !f.pathStyle && f.vendor == amazon:
		return fmt.Errorf("%w; check the endpoint (%s), or set fs.s3a.path.style.access to true", err, f.endpointOrigin)
	case errors.As(err, &dns):
		return fmt.Errorf("%w; check the endpoint (%s)", err, f.endpointOrigin)
	}
	return err
}
