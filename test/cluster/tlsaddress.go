package cluster

import (
	"errors"
	"fmt"
	"testing"
)

// TLSAddress is a free port on loopback with a certificate, for a server that a test starts by itself.
type TLSAddress struct {
	Addr                      string
	CAFile, CertFile, KeyFile string
}

// NewTLSAddress keeps the port from other tests until this one ends.
func NewTLSAddress(t testing.TB) TLSAddress {
	t.Helper()
	box, err := newSandbox("tls")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := box.close(); err != nil {
			t.Error(err)
		}
	})
	port, err := box.ports.take()
	if err := errors.Join(err, writeCertificates(box.dir)); err != nil {
		t.Fatal(err)
	}
	return TLSAddress{fmt.Sprint("127.0.0.1:", port), box.path("ca.pem"), box.path("server.pem"), box.path("server.key")}
}
