package hadoop

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/keytab"

	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// Only the user can read an uploaded keytab. The run of a proxy user gets none.
func TestUploadKeytab(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	keys, dir := keytab.New(), t.TempDir()
	check(keys.AddEntry("alice", "R", "password", time.Now(), 1, etypeID.AES256_CTS_HMAC_SHA1_96))
	raw, err := keys.Marshal()
	check(err)
	for name, content := range map[string]string{
		"keytab":        string(raw),
		"krb5.conf":     "[libdefaults]\ndefault_realm = R\n",
		"core-site.xml": `<configuration><property name="hadoop.security.authentication" value="kerberos"/></configuration>`,
	} {
		check(os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644))
	}
	env := func(name string) (string, bool) { return filepath.Join(dir, "krb5.conf"), name == "KRB5_CONFIG" }
	for proxyUser, wantFiles := range map[string]int{"": 2, "bob": 0} {
		source := login.NewSource(login.Options{Env: env, Principal: "alice", Keytab: filepath.Join(dir, "keytab"), ProxyUser: proxyUser})
		c, err := Open(Options{Dir: dir, Env: env, Login: source})
		check(err)
		run := t.TempDir()
		resources, err := c.UploadKeytab(t.Context(), "file://"+run, yarnid.Application{Sequence: 1})
		check(err)
		check(c.Close())
		files, err := filepath.Glob(run + "/*/*")
		check(err)
		if len(resources) != wantFiles || len(files) != wantFiles {
			t.Errorf("proxy user %q: resources %v, files %v; want %d", proxyUser, resources, files, wantFiles)
		}
		for _, file := range files {
			for name, want := range map[string]fs.FileMode{file: 0o600, filepath.Dir(file): 0o700} {
				info, err := os.Stat(name)
				check(err)
				if got := info.Mode().Perm(); got != want {
					t.Errorf("%s has mode %v, want %v", name, got, want)
				}
			}
		}
	}
}
