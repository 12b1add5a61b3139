package web

import (
	"crypto/tls"
	"net"
	"sync/atomic"
)

// ListenAt opens the port of a team's server. With the files of a certificate it speaks TLS. It reads them for each
// connection, so a renewed certificate needs no restart.
func ListenAt(address, certificateFile, keyFile string) (*Listener, error) {
	var current atomic.Pointer[tls.Certificate]
	load := func() error {
		certificate, err := tls.LoadX509KeyPair(certificateFile, keyFile)
		if err == nil {
			current.Store(&certificate)
		}
		return err
	}
	if certificateFile != "" {
		if err := load(); err != nil {
			return nil, usageProblem("--tls-cert "+certificateFile, err, "name a certificate and its key, both in PEM, and the key without a password")
		}
	}
	socket, err := net.Listen("tcp", address)
	if err != nil {
		return nil, usageProblem("--listen "+address, err, "name an address of this machine and a free port, such as 0.0.0.0:8443")
	}
	if certificateFile != "" {
		socket = tls.NewListener(socket, &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			_ = load() // the old pair stays while only one of the files is new
			return current.Load(), nil
		}})
	}
	return &Listener{Port: socket.Addr().(*net.TCPAddr).Port, sockets: []net.Listener{socket}}, nil
}
