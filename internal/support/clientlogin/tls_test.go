package clientlogin

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
)

// newKeyPair returns a certificate and its key in the format PEM.
func newKeyPair(t *testing.T) (cert, key string) {
	public, private, keyErr := ed25519.GenerateKey(nil)
	der, certErr := x509.CreateCertificate(rand.Reader, new(x509.Certificate), new(x509.Certificate), public, private)
	keyDER, err := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(keyErr, certErr, err); err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

func TestDemandsForTLS(t *testing.T) {
	type files = map[string]string
	type settings = tlsconfig.TLS
	cert, key := newKeyPair(t)
	const root, myCnf = ".postgresql/root.crt", ".my.cnf"
	for _, c := range []struct {
		name, system, host string
		environ            string // ~ stands for the home folder, also in files
		files              files
		own, want          settings
		refusal            string
	}{
		{name: "no demand", system: PostgreSQL, files: files{root: cert}},
		{name: "require", system: PostgreSQL, environ: "PGSSLMODE=require", want: settings{Mode: "required"}},
		{name: "old variable", system: PostgreSQL, environ: "PGREQUIRESSL=1", want: settings{Mode: "required"}},
		{name: "require with a root", system: PostgreSQL, environ: "PGSSLMODE=require", files: files{root: cert}, want: settings{Mode: "verify-ca", CA: cert}},
		{name: "named root", system: PostgreSQL, environ: "PGSSLMODE=verify-full PGSSLROOTCERT=~/ca.pem", want: settings{Mode: "verify-full", CA: cert}},
		{name: "roots of the system", system: PostgreSQL, environ: "PGSSLROOTCERT=system", want: settings{Mode: "verify-full"}},
		{name: "missing root", system: PostgreSQL, environ: "PGSSLMODE=verify-ca", refusal: "PGSSLROOTCERT"},
		{name: "own mode", system: PostgreSQL, environ: "PGSSLMODE=require", own: settings{Mode: "verify-full"}},
		{name: "own mode and a root", system: PostgreSQL, environ: "PGSSLROOTCERT=~/ca.pem", own: settings{Mode: "verify-ca"}, want: settings{CA: cert}},
		{name: "turned off", system: PostgreSQL, environ: "PGSSLMODE=verify-full", own: settings{Mode: "off"}},
		{name: "socket", system: PostgreSQL, host: "/run/postgresql", environ: "PGSSLMODE=require"},
		{name: "other host", system: PostgreSQL, environ: "PGSSLMODE=require PGHOST=db2"},
		{name: "other host with a password", system: PostgreSQL, environ: "PGSSLMODE=require PGHOST=db2", files: files{".pgpass": "db1:*:*:*:pw"}, want: settings{Mode: "required"}},
		{name: "certificate", system: PostgreSQL, environ: "PGSSLCERT=~/ca.pem", files: files{".postgresql/postgresql.key": key}, want: settings{Cert: cert, Key: key}},
		{name: "wrong key", system: PostgreSQL, environ: "PGSSLCERT=~/ca.pem PGSSLKEY=~/ca.pem", refusal: "PGSSLKEY"},
		{name: "service", system: PostgreSQL, environ: "PGSERVICE=b PGSSLMODE=disable", files: files{".pg_service.conf": "[a]\n[b]\nsslmode=require\n[c]\nsslmode=allow"}, want: settings{Mode: "required"}},
		{name: "missing service", system: PostgreSQL, environ: "PGSERVICE=b", refusal: "PGSERVICE"},
		{name: "misspelt mode", system: PostgreSQL, environ: "PGSSLMODE=required", refusal: "PGSSLMODE"},
		{name: "revoked", system: PostgreSQL, environ: "PGSSLMODE=verify-ca PGSSLCRL=~/ca.pem", files: files{root: cert}, refusal: "PGSSLCRL"},
		{name: "channel binding", system: PostgreSQL, environ: "PGCHANNELBINDING=require", refusal: "PGCHANNELBINDING"},
		{name: "newer protocol", system: PostgreSQL, environ: "PGSSLMINPROTOCOLVERSION=TLSv1.3", refusal: "PGSSLMINPROTOCOLVERSION"},

		{name: "options of the server", system: MySQL, environ: "PGSSLMODE=require", files: files{myCnf: "[mysqld]\nssl-ca=~/ca.pem\n[client]\n# ssl\n"}},
		{name: "ssl-mode", system: MySQL, files: files{myCnf: "[client]\nssl_mode = verify_identity\nssl-ca=~/ca.pem"}, want: settings{Mode: "verify-full", CA: cert}},
		{name: "only an authority", system: MySQL, files: files{myCnf: "[client-server]\nssl-ca=~/ca.pem"}, want: settings{Mode: "verify-ca", CA: cert}},
		{name: "switch", system: MySQL, files: files{myCnf: "[client]\nloose-ssl-verify-server-cert # a=b"}, want: settings{Mode: "verify-full"}},
		{name: "switch taken back", system: MySQL, files: files{myCnf: "[client]\nssl\nssl-verify-server-cert\n[mysql]\ndisable-ssl-verify-server-cert"}, want: settings{Mode: "required"}},
		{name: "skip-ssl", system: MySQL, files: files{myCnf: "[client]\nssl-ca=~/ca.pem\nskip-ssl"}},
		{name: "included", system: MySQL, files: files{myCnf: "!includedir ~/more", "more/tls.cnf": "[client]\nssl-mode=REQUIRED"}, want: settings{Mode: "required"}},
		{name: "one file with both", system: MySQL, files: files{myCnf: "[client]\nssl-cert=~/both", "both": cert + key}, want: settings{Cert: cert + key, Key: cert + key}},
		{name: "other server", system: MySQL, files: files{myCnf: "[client]\nhost=db2\nssl-mode=REQUIRED"}},
		{name: "fingerprint", system: MySQL, files: files{myCnf: "[client]\nssl-fp=00:11"}, refusal: "ssl-fp in"},
		{name: "tls-version", system: MySQL, files: files{myCnf: "[client]\ntls-version=TLSv1.3"}, refusal: "tls-version in"},
	} {
		t.Run(c.name, func(t *testing.T) {
			home := t.TempDir()
			put := func(name, text string) {
				name = filepath.Join(home, name)
				if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(strings.ReplaceAll(text, "~", home)), 0o600)); err != nil {
					t.Fatal(err)
				}
			}
			put("ca.pem", cert)
			for name, text := range c.files {
				put(name, text)
			}
			environ := map[string]string{}
			for pair := range strings.FieldsSeq(c.environ) {
				name, value, _ := strings.Cut(pair, "=")
				environ[name] = strings.ReplaceAll(value, "~", home)
			}
			account := Account{System: c.system, Host: "db1", Port: "1", User: "etl"}
			if c.host != "" {
				account.Host = c.host
			}
			got, err := TLS(account, c.own, home, func(name string) string { return environ[name] })
			if c.refusal != "" {
				if err == nil || !strings.Contains(err.Error(), c.refusal) {
					t.Fatalf("want a refusal that names %s, got %v", c.refusal, err)
				}
				return
			}
			from := got.ModeFrom
			if (from != "") != (got.Mode != "") || !strings.Contains(c.environ, from) && !strings.Contains(from, home) {
				t.Errorf("the mode %q is said to come from %q", got.Mode, from)
			}
			if got.ModeFrom = ""; err != nil || got != c.want {
				t.Fatalf("got %+v and %v, want %+v", got, err, c.want)
			}
			if _, err := got.Config("db1:1"); err != nil {
				t.Errorf("the settings cannot be used: %v", err)
			}
		})
	}
}
