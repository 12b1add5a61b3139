package hbaseclient

import (
	"context"
	"io"
	"net"

	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// Login returns the mechanism for one new connection to a host, and the service that the host must prove to be.
// clusterID is the service of HBase's tokens.
type Login func(ctx context.Context, clusterID, host string, isMaster bool) (sasl.Mechanism, sasl.Offer, error)

// The first bytes of a connection name the way to log in.
const (
	simplePreamble   = "HBas\x00\x50"
	kerberosPreamble = "HBas\x00\x51"
	tokenPreamble    = "HBas\x00\x52"
)

// switchToSimple is the length by which a server without Kerberos answers a login.
const switchToSimple = -88

// maxLoginBytes is the limit of a message of the login.
const maxLoginBytes = 1 << 20

// logIn begins a connection and returns what the calls use. The client sends length:4 and content, the server
// status:4, length:4 and content.
//
//	Kerberos:  ticket ->  <- offer of protection  choice ->
//	token:     empty  ->  <- challenge            response ->  <- proof
func (c *Client) logIn(ctx context.Context, socket net.Conn, to endpoint) (net.Conn, error) {
	if c.o.Login == nil {
		_, err := io.WriteString(socket, simplePreamble)
		return socket, err
	}
	host, _, err := net.SplitHostPort(to.address)
	if err != nil {
		return nil, err
	}
	mechanism, service, err := c.o.Login(ctx, c.clusterID, host, to.service == masterService)
	if err != nil {
		return nil, err
	}
	layer, err := negotiate(socket, mechanism, service)
	if err != nil || layer == nil {
		return socket, err
	}
	return sasl.Framed(socket, layer, maxAnswerBytes), nil
}

func negotiate(socket net.Conn, mechanism sasl.Mechanism, service sasl.Offer) (sasl.Layer, error) {
	method, _ := mechanism.Names()
	preamble := kerberosPreamble
	if method == sasl.MethodToken {
		preamble = tokenPreamble
	}
	response, err := mechanism.Start(service)
	if err != nil {
		return nil, err
	}
	if _, err := io.WriteString(socket, preamble); err != nil {
		return nil, err
	}
	challenge, err := loginStep(socket, response)
	if err != nil {
		return nil, err
	}
	if response, err = mechanism.Step(challenge); err != nil {
		return nil, err
	}
	var proof []byte
	if method == sasl.MethodToken {
		proof, err = loginStep(socket, response)
	} else {
		err = writeFrame(socket, response)
	}
	if err != nil {
		return nil, err
	}
	return mechanism.Finish(proof)
}

// loginStep sends a message of the login and returns the answer.
func loginStep(socket net.Conn, message []byte) ([]byte, error) {
	if err := writeFrame(socket, message); err != nil {
		return nil, err
	}
	status, err := readInt(socket)
	if err != nil {
		return nil, err
	}
	content, err := readFrame(socket, nil, maxLoginBytes)
	if err != nil || status == 0 {
		return content, err
	}
	text, err := readFrame(socket, nil, maxLoginBytes)
	if err != nil {
		return nil, err
	}
	return nil, &loginError{newException(string(content), string(text))}
}
