//go:build long

package mysql

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
)

// MySQL 5.7.20 has the library yaSSL. It takes only RSA keys, and has no TLS 1.2.
func TestServerWithOldTLS(t *testing.T) {
	if err := cluster.Install(t.Context(), "openssl", "openssl"); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	key, certificate := dir+"/key.pem", dir+"/certificate.pem"
	for _, args := range [][]string{{"genrsa", "-traditional", "-out", key}, {"req", "-x509", "-key", key, "-subj", "/CN=localhost", "-out", certificate}} {
		if out, err := exec.Command("openssl", args...).CombinedOutput(); err != nil {
			t.Fatal(err, string(out))
		}
	}
	db, err := cluster.StartMySQL(t.Context(), cluster.MySQL57, cluster.DatabaseOptions{Server: map[string]string{"ssl-ca": "", "ssl-cert": certificate, "ssl-key": key}})
	s := schemaOf(t, ownServer(t, db, err))
	s.exec("CREATE TABLE t (id bigint PRIMARY KEY)")
	table := `{"table": "t", "url": "jdbc:mysql://` + db.Addr() + `/` + s.name

	l := s.start("t", []plugins.Column{{Name: "id", Kind: plugins.KindInt64}}, table+`"}`)
	l.must(l.write(t.Context(), 0, 2, func(b *plugins.Batch, row int) { b.Columns[0].AppendInt(int64(row)) }))
	_, err = l.seal(t.Context())
	l.must(err)
	r := s.reader(table + `"}`)
	if rows, _ := readAll(t, r, splitsOf(t, r, 1)); len(rows) != 2 || !strings.Contains(check(t, r)[0], "not encrypted") {
		t.Errorf("rows %v, check %v", rows, check(t, r))
	}

	strict, err := NewReader(s.config(table+`?sslMode=REQUIRED"}`), s.setup())
	if err != nil {
		t.Fatal(err)
	}
	defer strict.Close()
	if e := errorOf(t, strict.(*Reader).connect(t.Context(), 0)); !strings.Contains(e.Hint, "TLS 1.2") {
		t.Errorf("with TLS required: %v, hint %q", e, e.Hint)
	}
}
