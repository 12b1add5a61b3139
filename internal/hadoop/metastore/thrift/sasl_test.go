package thrift

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/sasl"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

var ours = token.Token{Kind: token.KindHiveDelegation, Identifier: []byte("who"), Password: []byte("secret")}

// byToken logs in by our token.
func byToken(qops ...sasl.QOP) Secure {
	return SASL(func(context.Context, string) (sasl.Mechanism, sasl.Offer, error) {
		return sasl.NewToken(ours, qops...), sasl.Offer{Protocol: "null", ServerID: "default"}, nil
	})
}

// accept is the server's side of a login by token, with the password that it knows.
func accept(conn net.Conn, password string, qops ...sasl.QOP) (io.ReadWriter, error) {
	if status, name, err := readStart(conn); status != saslStart || string(name) != "DIGEST-MD5" || err != nil {
		return nil, errors.Join(err, errors.New("no login by DIGEST-MD5"))
	}
	a := sasl.DigestAcceptor{QOPs: qops, URI: "null/default",
		Password: func(user string) (string, bool) {
			return base64.StdEncoding.EncodeToString([]byte(password)), user == base64.StdEncoding.EncodeToString([]byte("who"))
		}}
	if _, _, err := readLogin(conn); err != nil {
		return nil, err
	}
	if _, err := conn.Write(appendLogin(nil, saslOK, a.Challenge())); err != nil {
		return nil, err
	}
	_, response, err := readLogin(conn)
	if err != nil {
		return nil, err
	}
	_, final, layer, err := a.Accept(response)
	if err != nil {
		_, werr := conn.Write(appendLogin(nil, saslError, []byte("wrong password")))
		return nil, werr
	}
	_, err = conn.Write(appendLogin(nil, saslComplete, final))
	return sasl.Framed(conn, layer, maxMessageBytes), err
}

func readStart(r io.Reader) (byte, []byte, error) {
	head := make([]byte, 5)
	if _, err := io.ReadFull(r, head); err != nil {
		return 0, nil, err
	}
	name := make([]byte, binary.BigEndian.Uint32(head[1:]))
	_, err := io.ReadFull(r, name)
	return head[0], name, err
}

// echo accepts one connection and sends everything back that it gets.
func echo(t *testing.T, password string, qops ...sasl.QOP) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		conn, err := l.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		if secured, err := accept(conn, password, qops...); err == nil && secured != nil {
			_, _ = io.Copy(secured, secured)
		}
	}()
	t.Cleanup(func() { l.Close(); <-done })
	return l.Addr().String()
}

// What is sent arrives, with each quality of protection, also if it needs several frames.
func TestSASL(t *testing.T) {
	for _, qop := range []sasl.QOP{sasl.QOPAuth, sasl.QOPInt, sasl.QOPConf} {
		c, err := Dial(t.Context(), echo(t, "secret", qop), byToken(qop))
		if err != nil {
			t.Fatalf("%s: %v", qop, err)
		}
		for _, text := range []string{"x", strings.Repeat("0123456789", 20_000)} {
			got := make([]byte, len(text))
			go func() { _, _ = c.conn.Write([]byte(text)) }()
			if _, err := io.ReadFull(c.conn, got); err != nil || string(got) != text {
				t.Errorf("%s: %d bytes came back, %v", qop, len(got), err)
			}
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestSASLRefused(t *testing.T) {
	_, err := Dial(t.Context(), echo(t, "another", sasl.QOPAuth), byToken(sasl.QOPAuth))
	var refused *RefusedError
	if !errors.As(err, &refused) || refused.Text != "wrong password" {
		t.Errorf("wrong password: %v", err)
	}
	if _, err := Dial(t.Context(), echo(t, "secret", sasl.QOPAuth), byToken(sasl.QOPConf)); !errors.Is(err, sasl.ErrNoMechanism) {
		t.Errorf("no common protection: %v", err)
	}
	if _, err := Dial(t.Context(), serve(t, func([]byte) []byte { return nil }), byToken()); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("a server that hangs up: %v", err)
	}
	if _, err := Dial(t.Context(), serve(t, func([]byte) []byte { return []byte("HTTP/1.1 400") }), byToken()); !errors.Is(err, ErrMalformed) {
		t.Errorf("a web server: %v", err)
	}
}

// A metastore without Kerberos waits for the rest of what it takes for a message.
func TestSASLWithoutAnswer(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Millisecond)
	defer cancel()
	_, err := Dial(ctx, serve(t, func([]byte) []byte { return []byte{} }), byToken())
	if !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, ErrSilent) {
		t.Errorf("error %v", err)
	}
}

// stream is a connection from which data comes.
type stream struct {
	net.Conn
	r io.Reader
}

func (s stream) Read(p []byte) (int, error) { return s.r.Read(p) }

// Whatever a server sends, the login and the frames after it end with an error or with the content.
func FuzzSASL(f *testing.F) {
	f.Add(appendLogin(appendLogin(nil, saslOK, []byte(`nonce="n",qop="auth",algorithm=md5-sess`)), saslComplete, []byte("rspauth=0")), false)
	f.Add([]byte{0, 0, 0, 2, 'h', 'i', 0, 0, 0, 0, 0, 0, 0, 1, '!'}, false)
	f.Add([]byte{0x7f, 0xff, 0xff, 0xff, 1}, true)
	f.Fuzz(func(t *testing.T, data []byte, protected bool) {
		r := bytes.NewReader(data)
		for {
			if _, content, err := readLogin(r); err != nil || len(content) > len(data) {
				break
			}
		}
		var layer sasl.Layer
		if protected {
			layer = open{}
		}
		c := sasl.Framed(stream{r: bytes.NewReader(data)}, layer, maxMessageBytes)
		got, err := io.ReadAll(c)
		if len(got) > len(data) {
			t.Errorf("%d bytes of %d, %v", len(got), len(data), err)
		}
	})
}

// open is a layer that protects nothing.
type open struct{}

func (open) Wrap(plain []byte) ([]byte, error)    { return plain, nil }
func (open) Unwrap(packet []byte) ([]byte, error) { return packet, nil }
func (open) Limit() int                           { return 1 << 16 }
