// Package tlsconfig turns the setting tls of a plugin into the TLS configuration of a client.
package tlsconfig

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// TLS says whether and how the connection is encrypted.
type TLS struct {
	Mode       string `json:"mode" values:"off,preferred,required,verify-ca,verify-full" values.ftp:"required,verify-ca,verify-full" values.sftp:"required,verify-ca,verify-full" values.elasticsearch:"required,verify-ca,verify-full" also.elasticsearch:"off,preferred" default:"preferred" default.ftp:"verify-full" doc:"preferred encrypts if the server can, and required always; both check nothing. verify-ca checks who signed the server's certificate, and verify-full also its name. Without this setting the URL's parameters decide." doc.ftp:"required checks nothing. verify-ca checks who signed the server's certificate, and verify-full also its name." doc.elasticsearch:"required checks nothing. verify-ca checks who signed the server's certificate, and verify-full also its name."`
	CA         string `json:"ca" doc:"A PEM file with the authorities that may sign the server's certificate. Default: those of the system. The files of tls must be on every machine of the run."`
	Cert       string `json:"cert" level:"advanced" doc:"A PEM file with the client's certificate."`
	Key        string `json:"key" level:"advanced" doc:"A PEM file with the private key of cert."`
	ServerName string `json:"serverName" level:"advanced" doc:"The name in the server's certificate. Default: the host."`
	ModeFrom   string `json:"modeFrom,omitempty" level:"hidden" doc:"The setting of psql or mysql from which weft has taken the mode."`
}

// The modes of TLS.
const (
	Off        = "off"
	Preferred  = "preferred"
	Required   = "required"
	VerifyCA   = "verify-ca"
	VerifyFull = "verify-full"
)

var modes = []string{Off, Preferred, Required, VerifyCA, VerifyFull}

// Validate checks the settings. modeKey is the setting that holds the mode.
func (t TLS) Validate(modeKey string) []plugins.Finding {
	var found []plugins.Finding
	if !slices.Contains(modes, t.Mode) {
		found = append(found, plugins.Misconfigured(modeKey, fmt.Sprintf("mode %q is none of %s", t.Mode, strings.Join(modes, ", ")), ""))
	}
	if (t.Cert == "") != (t.Key == "") {
		found = append(found, plugins.Misconfigured("tls.cert", "cert and key belong together; one of them is missing", ""))
	}
	return found
}

// Config returns the settings for a connection to address, host:port; nil for
// none. It reads the files.
func (t TLS) Config(address string) (*tls.Config, error) {
	if t.Mode == Off {
		return nil, nil
	}
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	c := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: host}
	if t.ServerName != "" {
		c.ServerName = t.ServerName
	}
	if t.CA != "" {
		if c.RootCAs, err = readAuthorities(t.CA); err != nil {
			return nil, err
		}
	}
	if t.Cert != "" {
		pair, err := readKeyPair(t.Cert, t.Key)
		if err != nil {
			return nil, fmt.Errorf("read the client's certificate: %w", err)
		}
		c.Certificates = []tls.Certificate{pair}
	}
	switch t.Mode {
	case Preferred, Required:
		c.InsecureSkipVerify = true
	case VerifyCA:
		c.InsecureSkipVerify = true
		c.VerifyConnection = func(s tls.ConnectionState) error { return verifyChain(s, c.RootCAs) }
	}
	return c, nil
}

// IsPEM reports whether a text is the content of a PEM file. CA, Cert and Key may have that in place of a path.
func IsPEM(text string) bool { return strings.Contains(text, "-----BEGIN ") }

func readPEM(setting string) ([]byte, error) {
	if IsPEM(setting) {
		return []byte(setting), nil
	}
	return os.ReadFile(setting)
}

func readKeyPair(cert, key string) (tls.Certificate, error) {
	certPEM, certErr := readPEM(cert)
	keyPEM, keyErr := readPEM(key)
	if err := cmp.Or(certErr, keyErr); err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(certPEM, keyPEM)
}

func readAuthorities(setting string) (*x509.CertPool, error) {
	pem, err := readPEM(setting)
	if err != nil {
		return nil, fmt.Errorf("read certificate authorities: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		if IsPEM(setting) {
			setting = "their PEM text"
		}
		return nil, fmt.Errorf("read certificate authorities: no certificate in %s", setting)
	}
	return pool, nil
}

// verifyChain checks the server's certificate without its name.
func verifyChain(s tls.ConnectionState, roots *x509.CertPool) error {
	if len(s.PeerCertificates) == 0 {
		return errors.New("the server has no certificate")
	}
	intermediates := x509.NewCertPool()
	for _, c := range s.PeerCertificates[1:] {
		intermediates.AddCert(c)
	}
	_, err := s.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates})
	return err
}
