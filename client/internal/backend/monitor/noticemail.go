package monitor

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/smtp"
	"net/textproto"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
)

// mail sends a notice by SMTP.
func (n Notice) mail(ctx context.Context, to job.Receiver) error {
	u, err := url.Parse(to.URL)
	if err != nil || u.Scheme != "smtp" && u.Scheme != "smtps" || u.Hostname() == "" {
		return errors.New("the value of url is no URL with smtp:// or smtps://")
	}
	port := "25"
	if u.Scheme == "smtps" {
		port = "465"
	}
	address := net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
	security, err := to.MailSecurity().Config(address)
	if err != nil {
		return err
	}
	if security == nil && u.Scheme == "smtps" {
		return errors.New("smtps:// always has TLS, but tls.mode is off")
	}
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer socket.Close()
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	conn := socket
	if u.Scheme == "smtps" {
		conn = tls.Client(socket, security)
	}
	c, err := smtp.NewClient(conn, u.Hostname())
	if err != nil {
		return err
	}
	if err := c.Hello(cmp.Or(n.Host, "localhost")); err != nil {
		return err
	}
	isLocal := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
	if u.Scheme == "smtp" {
		if err := startTLS(c, to, security, isLocal); err != nil {
			return err
		}
	}
	if to.Username != "" {
		err := c.Auth(&mailLogin{answers: []string{to.Username, to.Secret}, isLocal: isLocal})
		if refusal, ok := errors.AsType[*textproto.Error](err); ok { // its text may repeat the login
			return fmt.Errorf("the server refused the login with code %d", refusal.Code)
		}
		if err != nil {
			return err
		}
	}
	return withTLSHint(submitMail(c, to, n.message(to)), to)
}

// startTLS does what the receiver's setting tls says. Without it, mail to this machine has no TLS, because its server
// seldom has a certificate for that name.
func startTLS(c *smtp.Client, to job.Receiver, security *tls.Config, isLocal bool) error {
	isOffered, _ := c.Extension("STARTTLS")
	switch {
	case security == nil, to.TLS == nil && isLocal:
		return nil
	case isOffered:
		return c.StartTLS(security)
	case to.TLS == nil || to.TLS.Mode == tlsconfig.Preferred:
		return nil
	}
	return errors.New("the server offers no STARTTLS, which tls.mode demands")
}

// withTLSHint explains the answer 530, by which a server demands STARTTLS or a login.
func withTLSHint(err error, to job.Receiver) error {
	refusal, isRefusal := errors.AsType[*textproto.Error](err)
	if isRefusal && refusal.Code == 530 && to.TLS == nil && strings.Contains(strings.ToUpper(refusal.Msg), "TLS") {
		return fmt.Errorf(`%w; add "tls": {"mode": "required"} to the receiver`, err)
	}
	return err
}

// submitMail sends a message. An address that is refused does not keep it from the others.
func submitMail(c *smtp.Client, to job.Receiver, message []byte) error {
	if err := c.Mail(to.From); err != nil {
		return fmt.Errorf("sender %s: %w", to.From, err)
	}
	var refused []error
	for _, address := range to.To {
		if err := c.Rcpt(address); err != nil {
			refused = append(refused, fmt.Errorf("recipient %s: %w", address, err))
		}
	}
	if len(refused) == len(to.To) {
		return errors.Join(refused...)
	}
	data, err := c.Data()
	if err != nil {
		return err
	}
	_, err = data.Write(message)
	if err = cmp.Or(err, data.Close()); err != nil {
		return err
	}
	_ = c.Quit() // the server has taken the message
	if refused != nil {
		return fmt.Errorf("%w: %w", errPartlySent, errors.Join(refused...))
	}
	return nil
}

var errPartlySent = errors.New("only some recipients got the mail")

func (n Notice) message(to job.Receiver) []byte {
	var b bytes.Buffer
	title, _, _ := strings.Cut(n.Text, "\n")
	for _, line := range []string{
		"From: " + to.From,
		"To: " + strings.Join(to.To, ",\r\n "),
		"Subject: " + mime.QEncoding.Encode("utf-8", title),
		"Date: " + n.Time.Format(time.RFC1123Z),
		"Message-ID: <" + rand.Text() + "." + to.From + ">",
		"Auto-Submitted: auto-generated",
		"MIME-Version: 1.0",
		"Content-Type: text/plain; charset=utf-8",
		"Content-Transfer-Encoding: quoted-printable",
		"",
	} {
		b.WriteString(line + "\r\n")
	}
	body := quotedprintable.NewWriter(&b)
	fmt.Fprintln(body, n.Text)
	_ = body.Close() // into memory
	return b.Bytes()
}

// mailLogin has the mechanisms PLAIN and LOGIN. net/smtp lacks the second, which Exchange needs.
type mailLogin struct {
	answers []string // user and password
	isLocal bool
}

// Start implements smtp.Auth.
func (l *mailLogin) Start(server *smtp.ServerInfo) (string, []byte, error) {
	switch {
	case !server.TLS && !l.isLocal:
		return "", nil, errors.New("the server offers no TLS, so weft does not send the password")
	case slices.Contains(server.Auth, "PLAIN"):
		return "PLAIN", []byte("\x00" + strings.Join(l.answers, "\x00")), nil
	}
	return "LOGIN", nil, nil
}

// Next implements smtp.Auth.
func (l *mailLogin) Next(_ []byte, more bool) ([]byte, error) {
	if !more {
		return nil, nil
	}
	if len(l.answers) == 0 {
		return nil, errors.New("the server asks for more than user and password")
	}
	answer := l.answers[0]
	l.answers = l.answers[1:]
	return []byte(answer), nil
}
