package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// Slapd is Debian's OpenLDAP with an empty directory. Only a user who has logged in over TLS can read it.
type Slapd struct {
	// URL needs StartTLS, and SecureURL has TLS from the start.
	URL, SecureURL string
	// CAFile has the authority of its certificate.
	CAFile string

	box *sandbox
}

// The root of the directory, and its administrator.
const (
	SlapdSuffix   = "dc=example,dc=com"
	SlapdAdmin    = "cn=admin," + SlapdSuffix
	SlapdPassword = "the-password-of-the-directory"
	// SlapdPolicy is the entry with the rules for passwords, if a test adds it.
	SlapdPolicy = "cn=policy," + SlapdSuffix
)

// slapdConfig takes a name with an empty password for an anonymous login, as Active Directory does.
const slapdConfig = `include %[1]s/etc/ldap/schema/core.schema
include %[1]s/etc/ldap/schema/cosine.schema
include %[1]s/etc/ldap/schema/nis.schema
modulepath %[1]s/usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
allow bind_anon_dn
security tls=1
TLSCertificateFile %[2]s/server.pem
TLSCertificateKeyFile %[2]s/server.key
database mdb
directory %[2]s
suffix ` + SlapdSuffix + `
rootdn ` + SlapdAdmin + `
rootpw ` + SlapdPassword + `
overlay ppolicy
ppolicy_default ` + SlapdPolicy + `
access to * by users read by anonymous auth
`

// StartSlapd starts a server on loopback. The caller must call Close.
func StartSlapd(ctx context.Context) (*Slapd, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	root, err := cachedFolder(ctx, cache, "slapd", installLimit, func(ctx context.Context, dir string) error {
		return unpackPackages(ctx, dir, "slapd")
	})
	if err != nil {
		return nil, err
	}
	box, err := newSandbox("slapd")
	if err != nil {
		return nil, err
	}
	s := &Slapd{CAFile: box.path("ca.pem"), box: box}
	if err := s.start(ctx, root); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *Slapd) start(ctx context.Context, root string) error {
	port, portErr := s.box.ports.take()
	securePort, secureErr := s.box.ports.take()
	config := s.box.path("slapd.conf")
	err := errors.Join(portErr, secureErr, s.box.mkdirs("log"), writeCertificates(s.box.dir),
		os.WriteFile(config, fmt.Appendf(nil, slapdConfig, root, s.box.dir), 0o600))
	if err != nil {
		return err
	}
	address := fmt.Sprint("127.0.0.1:", securePort)
	s.URL = fmt.Sprint("ldap://127.0.0.1:", port)
	s.SecureURL = "ldaps://" + address
	libraries, _ := filepath.Glob(root + "/usr/lib/*-linux-gnu") // the pattern is valid
	server := s.box.newProcess("slapd", []string{root + "/usr/sbin/slapd", "-d", "none", "-f", config, "-h", s.URL + " " + s.SecureURL},
		[]string{"LD_LIBRARY_PATH=" + strings.Join(libraries, ":")})
	if err := server.start(); err != nil {
		return err
	}
	return Await(ctx, readyLimit, "slapd", func(ctx context.Context) error {
		if err := server.alive(); err != nil {
			return err
		}
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}

// Close stops the server, and removes its files.
func (s *Slapd) Close() error { return s.box.close() }
