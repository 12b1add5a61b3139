package clickhouse

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// client sends statements to the server of a job.
type client struct {
	*Connection
	http *http.Client
	// settings go with each statement. It is nil until the server has shown its own.
	settings url.Values
	profile
	// state is nil unless a sync has just read it; see state.go.
	state *tableState
	// keepsQueryIDs says that checkQueryIDs has passed.
	keepsQueryIDs bool
}

// connect may be repeated. It changes only the settings that differ, because a read-only user can change none.
func (c *client) connect(ctx context.Context) error {
	if c.settings != nil {
		return nil
	}
	secure, err := tlsconfig.TLS{Mode: tlsconfig.VerifyFull, CA: c.CA}.Config(c.server())
	if err != nil {
		return err
	}
	// The server closes an idle connection after 3 seconds, and a statement must not meet that moment.
	transport := &http.Transport{TLSClientConfig: secure, DisableCompression: true, IdleConnTimeout: time.Second,
		DialContext: (&net.Dialer{Timeout: 30 * time.Second}).DialContext}
	c.http = &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	c.settings = url.Values{"database": {c.Database}}
	if c.profile, err = c.findProfile(ctx); err != nil {
		c.settings = nil
		return err
	}
	for name, wanted := range wantedSettings(c.writes) {
		if value, isKnown := c.known[name]; isKnown && value != wanted {
			c.settings.Set(name, wanted)
		}
	}
	return nil
}

// release returns the first number of the server's version.
func (c *client) release() int64 {
	year, _, _ := strings.Cut(c.known["version"], ".")
	return integer(year)
}

// isAtLeast compares the first two numbers of the server's version.
func (c *client) isAtLeast(year, month int64) bool {
	numbers := append(strings.Split(c.known["version"], "."), "")
	return c.release() > year || c.release() == year && integer(numbers[1]) >= month
}

// integer returns 0 for other texts.
func integer(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// post returns the body of an answer that has begun well.
func (c *client) post(ctx context.Context, body []byte, more url.Values) (io.ReadCloser, error) {
	response, err := c.request(ctx, body, more)
	if err != nil {
		return nil, err
	}
	return response.Body, nil
}

// request is post with the headers of the answer.
func (c *client) request(ctx context.Context, body []byte, more url.Values) (*http.Response, error) {
	if err := c.connect(ctx); err != nil {
		return nil, err
	}
	parameters := maps.Clone(c.settings)
	maps.Copy(parameters, more)
	if limit := integer(c.known[statementLimit]); c.writes && !more.Has("query") && limit > 0 && int64(len(body)) >= limit {
		parameters.Set(statementLimit, strconv.Itoa(len(body)+1))
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.TrimRight(c.Address, "/")+"/?"+parameters.Encode(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.SetBasicAuth(cmp.Or(c.Username, "default"), c.Password.Reveal())
	response, err := c.http.Do(request)
	if err != nil {
		return nil, c.unreachable(errors.Unwrap(err)) // the wrapper only repeats the URL
	}
	if response.StatusCode == http.StatusOK && response.Header.Get("X-ClickHouse-Exception-Code") == "" {
		return response, nil
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, 4<<20)) // the status tells enough
	return nil, c.exception(response.Status + ": " + string(text))
}

func (c *client) unreachable(err error) error {
	e := &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Op: "ask ClickHouse " + c.server(), Err: err}
	if errors.As(err, new(*tls.CertificateVerificationError)) {
		e.Class, e.Reason, e.Hint = plugins.Fatal, plugins.ReasonAuth, "the setting ca names the authority that has signed its certificate"
	}
	return e
}

var exceptionText = lazyregexp.New(`Code: (\d+)[.,][^\n]*Exception[^\n]*`)

var busyStatus = lazyregexp.New(`^(429|502|503|504) `)

// exception classifies an error of the server by its code. Rows may come before it.
func (c *client) exception(text string) error {
	var code int64
	if m := exceptionText().FindStringSubmatch(text); m != nil {
		text, code = m[0], integer(m[1])
	}
	text, _, _ = strings.Cut(text, inlineData) // the server may quote the statement
	e := &plugins.Error{Class: plugins.Fatal, Op: "ask ClickHouse " + c.server(), Err: fmt.Errorf("%.600s", strings.ToValidUTF8(text, "?"))}
	switch code {
	case 192, 193, 194, 516:
		e.Reason = plugins.ReasonAuth
		e.Hint, e.Advice = remedy.Hint("check username and %s", remedy.Password).Fields()
	case 164, 497:
		e.Reason = plugins.ReasonPermission
	case 60, 81:
		e.Reason, e.Hint = plugins.ReasonNotFound, "check the names of the database and the table"
	case 16, 43, 46, 47, 62, 469: // a wrong column, function or syntax; a constraint
		e.Reason = plugins.ReasonSchema
	case 202, 209, 210, 216, 241, 242, 252: // busy: too many queries or parts, too little memory, the same query still runs
		e.Class = plugins.Transient
	case 0: // a proxy has answered
		e.Class = plugins.Permanent
		if busyStatus().MatchString(text) {
			e.Class, e.Reason = plugins.Transient, plugins.ReasonUnreachable
		}
	default:
		e.Class = plugins.Permanent
	}
	return e
}

// whole returns a short answer. The server holds it back until the statement has ended, so its status tells the truth.
func (c *client) whole(ctx context.Context, body []byte, more url.Values) (string, error) {
	more.Set("wait_end_of_query", "1")
	answer, err := c.post(ctx, body, more)
	if err != nil {
		return "", err
	}
	defer answer.Close()
	text, err := io.ReadAll(answer)
	if err != nil {
		return "", c.unreachable(err)
	}
	return string(text), nil
}

// send runs a statement that has no result. Any text is an error that came after the status.
func (c *client) send(ctx context.Context, body []byte, more url.Values) error {
	if c.state != nil { // a slot has none, and sends in the background
		c.state = nil
	}
	text, err := c.whole(ctx, body, more)
	if strings.TrimSpace(text) != "" {
		return c.exception(text)
	}
	return err
}

// exec names a statement by its text. The server then refuses it while that of a killed process still runs.
func (c *client) exec(ctx context.Context, format string, args ...any) error {
	statement := fmt.Appendf(nil, format, args...)
	return c.send(ctx, statement, url.Values{"query_id": {fmt.Sprintf("weft-%x", sha256.Sum256(append([]byte(c.Database), statement...)))}})
}

var unescape = strings.NewReplacer(`\\`, `\`, `\'`, `'`, "\\`", "`", `\t`, "\t", `\n`, "\n", `\r`, "\r", `\0`, "\x00", `\b`, "\b", `\f`, "\f").Replace

// ask returns the rows of a query of the catalogue.
func (c *client) ask(ctx context.Context, format string, args ...any) (rows [][]string, _ error) {
	query := fmt.Sprintf(format+"\nFORMAT TabSeparated", args...)
	settings := url.Values{}
	if c.writes {
		settings = hidingRows(query)
	}
	text, err := c.whole(ctx, []byte(query), settings)
	for line := range strings.Lines(text) {
		row := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		for i := range row {
			row[i] = unescape(row[i])
		}
		rows = append(rows, row)
	}
	return rows, err
}

// askList returns the only column of a query.
func (c *client) askList(ctx context.Context, format string, args ...any) ([]string, error) {
	rows, err := c.ask(ctx, format, args...)
	return slices.Concat(rows...), err
}

// askNumber returns the only value of a query.
func (c *client) askNumber(ctx context.Context, format string, args ...any) (int64, error) {
	list, err := c.askList(ctx, format, args...)
	return integer(strings.Join(list, "")), err
}

// Check implements plugins.Checker.
func (c *client) Check(ctx context.Context) []plugins.Finding {
	profiles.Delete(c.login())
	if err := c.connect(ctx); err != nil {
		return []plugins.Finding{plugins.FindingOf("", err)}
	}
	return []plugins.Finding{{Text: fmt.Sprintf("ClickHouse %s answers at %s", c.known["version"], c.server())}}
}

// Close ends the idle connections.
func (c *client) Close() error {
	if c.http != nil {
		c.http.CloseIdleConnections()
	}
	return nil
}

func quoted(text, quote string) string {
	return quote + strings.ReplaceAll(strings.ReplaceAll(text, `\`, `\\`), quote, `\`+quote) + quote
}

func identifier(name string) string { return quoted(name, "`") }

func literal(text string) string { return quoted(text, "'") }

func mapped[T, U any](list []T, change func(T) U) []U {
	changed := make([]U, len(list))
	for i, entry := range list {
		changed[i] = change(entry)
	}
	return changed
}

// without returns the names that others lacks.
func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

func join[T any](list []T, spell func(T) string) string {
	return strings.Join(mapped(list, spell), ", ")
}
