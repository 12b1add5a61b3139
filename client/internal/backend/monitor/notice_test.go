package monitor

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
)

// The signatures were computed with openssl dgst.
func TestNoticeFormats(t *testing.T) {
	for _, c := range []struct{ format, secret, body, sign string }{
		{job.NoticeSlack, "", `{"mrkdwn":false,"text":"\u0026lt;at"}`, ""},
		{job.NoticeWeCom, "", `{"msgtype":"text","text":{"content":"\u003cat"}}`, ""},
		{job.NoticeDingTalk, "SEC1", `{"msgtype":"text","text":{"content":"\u003cat"}}`, "ukR4+WoOOBTGaOauYqugxVrMSFyr92q4hPxJxuOkiio="},
		{job.NoticeFeishu, "SEC1", `{"content":{"text":"\u003c at"},"msg_type":"text","sign":"s3Va4ru9IQUY6HTJcYx7OEVyXl0V0S/y32v4ZbfOHCI=","timestamp":"1700000000"}`, ""},
	} {
		r, err := Notice{Text: "<at"}.request(job.Receiver{Format: c.format, URL: "http://127.0.0.1/?key=k", Secret: c.secret}, time.Unix(1700000000, 0))
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(r.Body)
		if query := r.URL.Query(); string(body) != c.body || query.Get("sign") != c.sign || query.Get("key") != "k" {
			t.Errorf("%s: %s %s", c.format, r.URL, body)
		}
	}
}

func TestChatsRefuseWithStatus200(t *testing.T) {
	for answer, isTaken := range map[string]bool{`{"errcode":0}`: true, `{"code":0}`: true,
		`{"errcode":310000,"errmsg":"hidden"}`: false, `{"code":19021}`: false, `<html>`: false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, answer) }))
		err := Notice{}.Send(t.Context(), job.Receiver{Format: job.NoticeFeishu, URL: server.URL + "/hidden"})
		if (err == nil) != isTaken || err != nil && strings.Contains(err.Error(), "hidden") {
			t.Errorf("%s: %v", answer, err)
		}
		server.Close()
	}
}

func TestBusyChatIsTriedAgain(t *testing.T) {
	for _, c := range []struct {
		status             int
		retryAfter, answer string
		tries              int
		failure            string
	}{
		{200, "", `{"errcode":45009}`, 2, ""},
		{429, "1", "", 2, ""},
		{429, "3600", "slow down", 1, `"slow down", and asks to wait for 1h0m0s`},
		{200, "", `{"errcode":93000,"errmsg":"no robot has the key sesame"}`, 1, `93000: "no robot has the key ******"`},
	} {
		var times []time.Time
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if times = append(times, time.Now()); len(times) > 1 {
				io.WriteString(w, `{"errcode":0}`)
				return
			}
			w.Header().Set("Retry-After", c.retryAfter)
			w.WriteHeader(c.status)
			io.WriteString(w, c.answer)
		}))
		err := Notice{}.Send(t.Context(), job.Receiver{Format: job.NoticeWeCom, URL: server.URL + "?key=sesame"})
		server.Close()
		if len(times) != c.tries || (err == nil) != (c.failure == "") || err != nil && !strings.Contains(err.Error(), c.failure) {
			t.Errorf("%v: %d tries: %v", c, len(times), err)
		} else if c.retryAfter == "1" && times[1].Sub(times[0]) < time.Second {
			t.Errorf("the second try came after %s", times[1].Sub(times[0]))
		}
	}
}

// serveStrictMail demands STARTTLS for one message.
func serveStrictMail(socket net.Conn, security *tls.Config) {
	c, isSecure := textproto.NewConn(socket), false
	defer socket.Close()
	c.PrintfLine("220 x")
	for line, err := c.ReadLine(); err == nil; line, err = c.ReadLine() {
		switch {
		case strings.HasPrefix(line, "EHLO"):
			c.PrintfLine("250-x\r\n250 STARTTLS")
		case line == "STARTTLS":
			c.PrintfLine("220 x")
			c, isSecure = textproto.NewConn(tls.Server(socket, security)), true
		case !isSecure:
			c.PrintfLine("530 Must issue a STARTTLS command first")
		case line == "DATA":
			c.PrintfLine("354 x")
			c.ReadDotLines()
			fallthrough
		default:
			c.PrintfLine("250 x")
		}
	}
}

func TestMailFollowsItsTLSSetting(t *testing.T) {
	web := httptest.NewTLSServer(nil) // for its certificate
	defer web.Close()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for socket, err := l.Accept(); err == nil; socket, err = l.Accept() {
			serveStrictMail(socket, &tls.Config{Certificates: web.TLS.Certificates})
		}
	}()
	for security, want := range map[*tlsconfig.TLS]string{nil: `"mode": "required"`, {Mode: tlsconfig.Required}: "<nil>", {}: "certificate", {Mode: tlsconfig.Off}: "530"} {
		err := Notice{}.Send(t.Context(), job.Receiver{Format: job.NoticeMail, URL: "smtp://" + l.Addr().String(), From: "a@example.com", To: []string{"b@example.com"}, TLS: security})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v: got %v, want %s", security, err, want)
		}
	}
}

func TestMailPassesARefusedRecipient(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	heard := make(chan string, 1)
	go func() {
		var lines []string
		defer func() { heard <- strings.Join(lines, "\n") }()
		socket, err := l.Accept()
		if err != nil {
			return
		}
		c := textproto.NewConn(socket)
		defer c.Close()
		for _, answer := range []string{"220 x", "250-x\r\n250 AUTH LOGIN", "334 VXNlcm5hbWU6", "334 UGFzc3dvcmQ6", "235 x", "250 x", "550 x", "250 x"} {
			c.PrintfLine("%s", answer)
			line, _ := c.ReadLine()
			lines = append(lines, line)
		}
		c.PrintfLine("354 x")
		message, _ := c.ReadDotLines()
		lines = append(lines, message...)
		c.PrintfLine("250 x")
		c.ReadLine()
	}()
	err = Notice{Event: job.EventRecovery, Job: "订"}.Send(t.Context(), job.Receiver{Format: job.NoticeMail, URL: "smtp://" + l.Addr().String(),
		Username: "etl", Secret: "pw1", From: "a@example.com", To: []string{"gone@example.com", "b@example.com"}})
	if !errors.Is(err, errPartlySent) {
		t.Error(err)
	}
	got := <-heard
	for _, want := range []string{"AUTH LOGIN\nZXRs\ncHcx\n", "RCPT TO:<b@example.com>", "Subject: =?utf-8?q?weft:_job_=E8=AE=A2", "\n\nweft: job =E8=AE=A2 works again"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}

// A round fails (f), fails while the receiver is down (x), succeeds (s) or has dirty rows (d). A space is an hour.
func TestNoticesDoNotFlood(t *testing.T) {
	for rounds, want := range map[string]string{"ss": "", "ffffss": "fr", "ff ff": "ff", "xxff": "f", "xs": "fr", "xss": "fr",
		"fsfsfsfsfs": "frfrf", "fsfsfsfs s": "frfrfr", "ddd s s": "dd"} {
		var told checkpoint.Notified
		at, got := time.Now(), ""
		for _, round := range rounds {
			r := &job.Result{State: job.StateSucceeded}
			switch round {
			case ' ':
				at = at.Add(time.Hour)
				continue
			case 'f', 'x':
				r.State = job.StateFailed
			case 'd':
				r.RowsDirty = 1
			}
			ending{result: r, at: at}.tell(job.Receiver{}, &told, func(n Notice) bool {
				if round != 'x' {
					got += n.Event[:1]
				}
				return round != 'x'
			})
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", rounds, got, want)
		}
	}
}
