package oracle

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"

	"github.com/sijms/go-ora/v2/configurations"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// walletFolder returns the folder of cwallet.sso; "" if the job has no wallet. Oracle's cloud
// puts it beside tnsnames.ora.
func walletFolder(t sqlconn.Target, needed bool) string {
	location := t.Parameters[parameterWallet]
	if n, _, err := parseNode(location, 0); err == nil {
		return n.first("DIRECTORY").value
	}
	if admin := adminFolder(t); location == "" && admin != "" && needed {
		if _, err := os.Stat(filepath.Join(admin, "cwallet.sso")); err == nil {
			return admin
		}
	}
	return strings.TrimSuffix(strings.TrimPrefix(location, "file:"), "cwallet.sso")
}

// useWallet adds the certificates of a wallet to a login, and its password if there is none.
func useWallet(folder string, t sqlconn.Target, l *sqlconn.Login) error {
	w, err := configurations.NewWallet(filepath.Join(folder, "cwallet.sso"))
	if err != nil {
		return err
	}
	for _, c := range credentialsOf(w) {
		name, user, password := c[0], c[1], c[2]
		if l.Password.Empty() && strings.EqualFold(name, t.Parameters[parameterName]) && (l.User == "" || strings.EqualFold(l.User, user)) {
			l.User, l.Password = user, plugins.NewSecret(password)
		}
	}
	if l.TLS == nil {
		return nil
	}
	return addCertificates(l.TLS, w)
}

// addCertificates trusts the certificates of a wallet, and logs in with the one that has a key.
func addCertificates(c *tls.Config, w *configurations.Wallet) error {
	for _, der := range w.Certificates {
		certificate, err := x509.ParseCertificate(der)
		if err != nil {
			return err
		}
		if c.RootCAs == nil {
			c.RootCAs = x509.NewCertPool()
		}
		c.RootCAs.AddCert(certificate)
		for _, secret := range w.PrivateKeys {
			if key, err := x509.ParsePKCS1PrivateKey(secret); err == nil && key.PublicKey.Equal(certificate.PublicKey) {
				c.Certificates = append(c.Certificates, tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key})
			}
		}
	}
	return nil
}
