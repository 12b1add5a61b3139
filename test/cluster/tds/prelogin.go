package tds

import (
	"bufio"
	"cmp"
	"crypto/tls"
	"encoding/binary"
	"net"
	"slices"
)

// What PRELOGIN says about encryption.
const (
	encryptLogin = 0
	encryptAll   = 1
	encryptNone  = 2
)

// bufferedConn lets the server look at the first byte of a connection.
type bufferedConn struct {
	net.Conn
	in *bufio.Reader
}

// Read implements net.Conn.
func (c bufferedConn) Read(data []byte) (int, error) { return c.in.Read(data) }

// prelogin agrees on encryption. It returns the connection for the login, and that for all
// later messages.
func (s *Server) prelogin(client net.Conn) (login, later net.Conn, err error) {
	const tlsHandshake = 0x16
	buffered := bufferedConn{client, bufio.NewReader(client)}
	first, err := buffered.in.Peek(1)
	if err != nil {
		return nil, nil, err
	}
	config, strict := s.TLS.Clone(), first[0] == tlsHandshake
	if own := s.behaviour.Load().Certificate; own != nil {
		config.Certificates = []tls.Certificate{*own}
	}
	if s.behaviour.Load().SHA1 {
		signWithSHA1(config, client)
	}
	config.DynamicRecordSizingDisabled, config.SessionTicketsDisabled = true, true
	if client = buffered; strict {
		config.NextProtos = []string{"tds/8.0"}
		client = tls.Server(buffered, config)
	}
	m, err := readMessage(client)
	if err != nil {
		return nil, nil, err
	}
	encrypt := wantedEncryption(m.data)
	if strict || s.behaviour.Load().NoTLS {
		encrypt = encryptNone
	}
	// The options VERSION, ENCRYPTION, INSTOPT and MARS with offset and length; then their values.
	options := []byte{0, 0, 21, 0, 6, 1, 0, 27, 0, 1, 2, 0, 28, 0, 1, 4, 0, 29, 0, 1, 0xff}
	out := reply{to: client, kind: packetReply, packetBytes: firstPacketBytes, data: append(options, 16, 0, 0x03, 0xe8, 0, 0, encrypt, 0, 0)}
	if out.send(true); out.err != nil || encrypt == encryptNone {
		return client, client, out.err
	}
	config.MaxVersion = tls.VersionTLS12
	wrapped := &handshakeConn{Conn: client}
	secure := tls.Server(wrapped, config)
	err = secure.Handshake()
	if wrapped.done = true; encrypt == encryptLogin {
		return secure, client, err
	}
	return secure, secure, err
}

func signWithSHA1(config *tls.Config, client net.Conn) {
	own := config.Certificates[0]
	own.SupportedSignatureAlgorithms = []tls.SignatureScheme{tls.PKCS1WithSHA1, tls.ECDSAWithSHA1}
	config.Certificates = nil
	config.GetCertificate = func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		if !slices.Contains(hello.SignatureSchemes, tls.PKCS1WithSHA1) {
			return nil, cmp.Or(client.Close(), net.ErrClosed)
		}
		return &own, nil
	}
}

func wantedEncryption(data []byte) byte {
	for option := data; len(option) >= 5 && option[0] != 0xff; option = option[5:] {
		if at := int(binary.BigEndian.Uint16(option[1:])); option[0] == 1 && at < len(data) {
			return [...]byte{encryptLogin, encryptAll, encryptNone, encryptAll}[data[at]&3]
		}
	}
	return encryptNone
}

// handshakeConn carries the TLS handshake of TDS 7 in PRELOGIN packets.
type handshakeConn struct {
	net.Conn
	unread []byte
	done   bool
}

// Read implements net.Conn.
func (c *handshakeConn) Read(data []byte) (int, error) {
	if c.done {
		return c.Conn.Read(data)
	}
	if len(c.unread) == 0 {
		m, err := readMessage(c.Conn)
		if err != nil {
			return 0, err
		}
		c.unread = m.data
	}
	n := copy(data, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// Write implements net.Conn.
func (c *handshakeConn) Write(data []byte) (int, error) {
	if c.done {
		return c.Conn.Write(data)
	}
	out := reply{to: c.Conn, kind: packetPrelogin, packetBytes: firstPacketBytes, data: data}
	out.send(true)
	return len(data), out.err
}
