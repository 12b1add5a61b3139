package web

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync/atomic"
	"time"
)

// ListenAt opens the port of a team's server. With the files of a certificate it speaks TLS. It reads them for each
// connection, so a renewed certificate needs no restart.
func ListenAt(address, certificateFile, keyFile string) (*Listener, error) {
	var pair *keyPair
	if certificateFile != "" {
		pair = &keyPair{certificateFile: certificateFile, keyFile: keyFile}
		if err := pair.load(); err != nil {
			return nil, usageProblem("--tls-cert "+certificateFile, err, "name a certificate and its key, both in PEM, and the key without a password")
		}
	}
	socket, err := net.Listen("tcp", address)
	if err != nil {
		return nil, usageProblem("--listen "+address, err, "name an address of this machine and a free port, such as 0.0.0.0:8443")
	}
	if pair != nil {
		socket = tls.NewListener(socket, &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			_ = pair.load() // the old pair stays while only one of the files is new, and watch reports it if that lasts
			return pair.current.Load(), nil
		}})
	}
	return &Listener{Port: socket.Addr().(*net.TCPAddr).Port, sockets: []net.Listener{socket}, pair: pair}, nil
}

// keyPair is the certificate of a server with its key.
type keyPair struct {
	certificateFile, keyFile string
	current                  atomic.Pointer[tls.Certificate]
}

// load keeps the current pair after an error.
func (p *keyPair) load() error {
	certificate, err := tls.LoadX509KeyPair(p.certificateFile, p.keyFile)
	if err == nil {
		p.current.Store(&certificate)
	}
	return err
}

// watch loads the files each minute until ctx ends. It reports the second failure in a row, and then one in each hour.
func (p *keyPair) watch(ctx context.Context, report func(error)) {
	ticker := time.NewTicker(time.Minute)
	defer ticker.Stop()
	failures := 0
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		err := p.load()
		if err == nil {
			failures = 0
			continue
		}
		failures++
		if failures%60 == 2 {
			report(fmt.Errorf("load %s and %s: %w; the server keeps its earlier certificate until you correct them",
				p.certificateFile, p.keyFile, err))
		}
	}
}
