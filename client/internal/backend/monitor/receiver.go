package monitor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// destination is a server that takes reports.
type destination struct {
	// subject is the section of its settings.
	subject, url string
	header       http.Header
	// keepsNewest says that a report makes the earlier ones needless.
	keepsNewest bool
}

// receiver sends reports to a destination, in their order, from a goroutine of its own.
type receiver struct {
	destination
	log    *slog.Logger
	client *http.Client
	// wake has a value after the queue has grown. close closes closing, and the goroutine closes done.
	wake, closing, done chan struct{}

	mu     sync.Mutex
	queue  []report
	queued int // bytes
	// asked is when the request in flight began, or will be repeated; zero without one.
	asked time.Time
	// lost counts the reports that were given up, and cause is the last reason.
	lost  int
	cause error
}

type report struct {
	method string
	body   []byte
}

// The limits of a receiver.
const (
	maxQueuedBytes = 32 << 20
	requestLimit   = 30 * time.Second
	maxTries       = 3
	retryPause     = 2 * time.Second
)

func newReceiver(ctx context.Context, to destination, log *slog.Logger) *receiver {
	r := &receiver{destination: to, log: log, wake: make(chan struct{}, 1), closing: make(chan struct{}), done: make(chan struct{}),
		client: newHTTPClient()}
	go r.run(ctx)
	return r
}

func newHTTPClient() *http.Client {
	return &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment}, Timeout: requestLimit,
		// A redirect would turn the report into a GET, or take the secret to another server.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// send queues a report. It never waits.
func (r *receiver) send(method string, body []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.keepsNewest {
		r.queue, r.queued = nil, 0
	}
	for r.queued > maxQueuedBytes { // the oldest go, so that the end of the run is among those that stay
		r.queue, r.queued = r.queue[1:], r.queued-len(r.queue[0].body)
		r.lost, r.cause = r.lost+1, errors.New("the receiver is too slow")
	}
	r.queue, r.queued = append(r.queue, report{method, body}), r.queued+len(body)
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// next takes the oldest report from the queue.
func (r *receiver) next() (report, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.queue) == 0 {
		return report{}, false
	}
	first := r.queue[0]
	r.queue[0] = report{}
	r.queue, r.queued, r.asked = r.queue[1:], r.queued-len(first.body), time.Now()
	return first, true
}

func (r *receiver) run(ctx context.Context) {
	defer close(r.done)
	defer r.client.CloseIdleConnections()
	for isLast := false; !isLast; {
		select {
		case <-r.wake:
		case <-r.closing:
			isLast = true
		}
		for one, ok := r.next(); ok && ctx.Err() == nil; one, ok = r.next() {
			err := r.deliver(ctx, one)
			r.mu.Lock()
			r.asked = time.Time{}
			if r.keepsNewest {
				r.lost = 0
			}
			if err != nil {
				r.lost, r.cause = r.lost+1, err
			}
			r.mu.Unlock()
		}
	}
}

// deliver tries a report again after a failure that may pass. After the end of the run it does so without a pause.
func (r *receiver) deliver(ctx context.Context, one report) error {
	for try := 1; ; try++ {
		mayPass, err := r.request(ctx, one)
		if !mayPass || try == maxTries {
			return err
		}
		r.setAsked(time.Now().Add(retryPause))
		select {
		case <-time.After(retryPause):
		case <-r.closing:
		}
	}
}

func (r *receiver) setAsked(t time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.asked = t
}

// request sends a report once. The error never quotes the answer, which might repeat the secret.
func (r *receiver) request(ctx context.Context, one report) (mayPass bool, err error) {
	request, err := http.NewRequestWithContext(ctx, one.method, r.url, bytes.NewReader(one.body))
	if err != nil {
		return false, err
	}
	request.Header = r.header.Clone()
	answer, err := r.client.Do(request)
	if err != nil {
		return true, errors.Unwrap(err) // without the URL
	}
	defer answer.Body.Close()
	_, _ = io.CopyN(io.Discard, answer.Body, 64<<10) // only so that the connection can be used again
	return statusError(answer.StatusCode)
}

func statusError(code int) (mayPass bool, err error) {
	if code/100 == 2 {
		return false, nil
	}
	return code >= 500 || code == http.StatusTooManyRequests, fmt.Errorf("it answered %d %s", code, http.StatusText(code))
}

// close waits until the queue is sent, and warns of what was lost. The time that a request has already gone unanswered
// counts, so a server that has hung during the run is not waited for.
func (r *receiver) close(wait time.Duration) {
	r.mu.Lock()
	left := wait
	if !r.asked.IsZero() {
		left -= max(time.Since(r.asked), 0)
	}
	r.mu.Unlock()
	close(r.closing)
	timer := time.NewTimer(left)
	defer timer.Stop()
	select {
	case <-r.done:
	case <-timer.C:
	}
	r.mu.Lock()
	lost, cause, hint := r.lost, r.cause, "the run is not affected; check the server, and the settings of "+r.subject
	if unsent := len(r.queue) + int(oneIf(!r.asked.IsZero())); unsent > 0 {
		lost, cause, hint = lost+unsent, fmt.Errorf("no answer within %s", wait), "the run is not affected; "+r.subject+".wait gives a slow server more time"
	}
	r.mu.Unlock()
	what := phrase.Plural(lost, "event")
	if r.keepsNewest {
		what = "the metrics"
	}
	if lost > 0 {
		r.log.Warn(fmt.Sprintf("%s has not confirmed %s", r.url, what), "subject", r.subject, "err", cause, "hint", hint)
	}
}
