package cli

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// A job gets a password from the keystore of a Hadoop credential provider. It is shown as a
// reference and stored encrypted. An unknown alias fails the job before it writes anything.
func TestSecretOfACredentialProvider(t *testing.T) {
	store, err := filepath.Abs("../../internal/support/credstore/testdata/default.jceks")
	if err != nil {
		t.Fatal(err)
	}
	conf := t.TempDir()
	write(t, filepath.Join(conf, "core-site.xml"), `<configuration><property><name>hadoop.security.credential.provider.path</name>
		<value>localjceks://file`+store+`</value></property></configuration>`)
	environ := []string{"HADOOP_CONF_DIR=" + conf}
	out, state := filepath.Join(t.TempDir(), "out"), t.TempDir()
	job := func(alias string) string {
		return jobFile(t, strings.Replace(fmt.Sprintf(toFiles, "{}", out),
			`"defaultFS"`, `"hadoopConfig": {"a.password": "${secret:`+alias+`}"}, "defaultFS"`, 1))
	}

	for _, verb := range []string{"run", "plan"} {
		weft(t, environ, verb, job("shop.pasword"), "--state-dir", state).want(t, errcode.ExitUsage, "E2121", `did you mean "shop.password"?`)
	}
	if _, err := os.Stat(out); err == nil {
		t.Error("a job without its password wrote its target")
	}
	plan := weft(t, environ, "plan", job("shop.password"), "--state-dir", state, "-o", "json")
	plan.want(t, errcode.ExitOK, "${secret:shop.password}")
	run := weft(t, environ, "run", job("shop.password"), "--state-dir", state, "-v")
	run.want(t, errcode.ExitOK)
	if text := plan.stdout + plan.stderr + run.stdout + run.stderr; strings.Contains(text, "tiger-7") {
		t.Errorf("the password was printed:\n%s", text)
	}
	encrypted := 0
	if err := filepath.WalkDir(state, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(name)
		if strings.Contains(string(text), "tiger-7") {
			t.Errorf("%s holds the password in clear", name)
		}
		encrypted += strings.Count(string(text), "${sealed:")
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if encrypted == 0 {
		t.Error("no file of the run holds the encrypted password")
	}
}
