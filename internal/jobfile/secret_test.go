package jobfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

const secretJob = `{"weft": 1, "job": {"content": [{
  "reader": {"name": "mysql", "parameter": {"password": "${env:HAVE_PW}", "username": "${env:HAVE_USER}",
    "connection": [{"jdbcUrl": ["jdbc:mysql://h/d?user=u&password=in/url~1&x=1"], "table": ["t"]}]}},
  "writer": {"name": "hdfs", "parameter": {"path": "/x", "hadoopConfig": {"a.password": "file:/secret/pw", "ssl/token~x": "plain-token", "b": "c", "sftp": "${secret:have}"}}}}]}}`

func testEnvironment() job.Environment {
	disk := fstest.MapFS{"secret/pw": {Data: []byte("from-file\n"), Mode: 0o644}, "secret/empty": {Mode: 0o600}}
	name := func(path string) string { return strings.TrimPrefix(path, "/") }
	return job.Environment{
		Getenv: func(name string) (string, bool) {
			return "from-" + name, strings.HasPrefix(name, "HAVE_")
		},
		ReadFile: func(path string) ([]byte, error) { return disk.ReadFile(name(path)) },
		Stat:     func(path string) (fs.FileInfo, error) { return disk.Stat(name(path)) },
		Credential: func(alias string) (string, error) {
			if alias != "have" && alias != "empty" {
				return "", errors.New("no alias " + alias)
			}
			return map[string]string{"have": "from-provider"}[alias], nil
		},
	}
}

func loadSecretJob(t *testing.T) *job.Spec {
	t.Helper()
	spec, list := Parse("s.json", []byte(secretJob), testOptions(t))
	if spec == nil {
		t.Fatal(show(list))
	}
	return spec
}

func TestSecretsAreFound(t *testing.T) {
	spec := loadSecretJob(t)
	want := []string{"/reader/password", "/reader/connection/0/jdbcUrl/0", "/writer/hadoopConfig/a.password", "/writer/hadoopConfig/ssl~1token~0x",
		"/writer/hadoopConfig/sftp"}
	if !slices.Equal(spec.Secrets, want) {
		t.Errorf("secrets %v, want %v", spec.Secrets, want)
	}
	if !strings.Contains(string(spec.Reader.Config), `"username":"from-HAVE_USER"`) {
		t.Errorf("the environment was not read: %s", spec.Reader.Config)
	}
	if !strings.Contains(string(spec.Reader.Config), "${env:HAVE_PW}") {
		t.Errorf("a reference was resolved too early: %s", spec.Reader.Config)
	}
}

func TestResolveEncryptDecrypt(t *testing.T) {
	spec := loadSecretJob(t)
	open, values, found := spec.Resolve(testEnvironment())
	if diag.Failed(found) {
		t.Fatal(show(found))
	}
	if len(found) != 1 || found[0].Severity != plugins.Warn {
		t.Errorf("want one warning of a file that others may read: %s", show(found))
	}
	for _, want := range []string{"from-HAVE_PW", "in/url~1", "from-file", "plain-token", "from-provider"} {
		if !slices.Contains(values, want) {
			t.Errorf("the scrubber would not know %q: %q", want, values)
		}
	}
	key := job.NewKey()
	encrypted, err := job.Encrypt(open, key)
	if err != nil {
		t.Fatal(err)
	}
	stored, err := json.Marshal(encrypted)
	if err != nil {
		t.Fatal(err)
	}
	for _, value := range values {
		if bytes.Contains(stored, []byte(value)) {
			t.Errorf("spec.json holds %q in clear: %s", value, stored)
		}
	}
	again, known, err := job.Decrypt(encrypted, key)
	if err != nil {
		t.Fatal(err)
	}
	if string(again.Reader.Config) != string(open.Reader.Config) || string(again.Writer.Config) != string(open.Writer.Config) {
		t.Errorf("decrypted %s %s, want %s %s", again.Reader.Config, again.Writer.Config, open.Reader.Config, open.Writer.Config)
	}
	if !slices.Equal(known, values) {
		t.Errorf("values %q, want %q", known, values)
	}
	if _, _, err := job.Decrypt(encrypted, job.NewKey()); err == nil {
		t.Error("opened with another key")
	}
	if _, _, err := job.Decrypt(open, key); err == nil {
		t.Error("what is not encrypted was opened")
	}
	if _, err := job.Encrypt(spec, key); err == nil {
		t.Error("a reference was encrypted")
	}
	if _, err := job.Encrypt(open, key[:10]); err == nil {
		t.Error("a short key was taken")
	}
}

// Sealed values cannot change places.
func TestEncryptedValuesAreBoundToTheirPlace(t *testing.T) {
	open, _, _ := loadSecretJob(t).Resolve(testEnvironment())
	key := job.NewKey()
	encrypted, err := job.Encrypt(open, key)
	if err != nil {
		t.Fatal(err)
	}
	var config map[string]any
	if err := json.Unmarshal(encrypted.Writer.Config, &config); err != nil {
		t.Fatal(err)
	}
	hadoop := config["hadoopConfig"].(map[string]any)
	hadoop["a.password"], hadoop["ssl/token~x"] = hadoop["ssl/token~x"], hadoop["a.password"]
	if encrypted.Writer.Config, err = json.Marshal(config); err != nil {
		t.Fatal(err)
	}
	if _, _, err := job.Decrypt(encrypted, key); err == nil {
		t.Error("exchanged values were opened")
	}
}

func TestMasked(t *testing.T) {
	open, values, _ := loadSecretJob(t).Resolve(testEnvironment())
	shown, err := json.Marshal(open.Masked())
	if err != nil {
		t.Fatal(err)
	}
	for _, value := range values {
		if bytes.Contains(shown, []byte(value)) {
			t.Errorf("%q is shown: %s", value, shown)
		}
	}
	if !bytes.Contains(shown, []byte("password=******\\u0026x=1")) {
		t.Errorf("the URL lost more than its password: %s", shown)
	}
	if got := string(loadSecretJob(t).Masked().Reader.Config); !strings.Contains(got, "${env:HAVE_PW}") {
		t.Errorf("a reference is masked: %s", got)
	}
}

func TestReferencesThatLeadNowhere(t *testing.T) {
	for text, want := range map[string]string{
		"${env:GONE}":        "environment variable GONE is not set",
		"file:/secret/gone":  "read /secret/gone: file does not exist",
		"${file:/secret/no}": "read /secret/no: file does not exist",
		"file:/secret/empty": "the file is empty",
		"${secret:gone}":     "secret /reader/password: no alias gone",
		"${secret:empty}":    "is empty",
	} {
		spec := &job.Spec{Reader: job.Side{Config: json.RawMessage(fmt.Sprintf(`{"password":%q}`, text))}, Secrets: []string{"/reader/password"}}
		_, _, found := spec.Resolve(testEnvironment())
		if len(found) != 1 || found[0].Severity != plugins.Fail || !strings.Contains(found[0].Text, want) {
			t.Errorf("%s: %s, want %q", text, show(found), want)
		}
	}
}

func TestStrictRefusesPlainSecrets(t *testing.T) {
	o := testOptions(t)
	o.Strict = true
	spec, list := Parse("s.json", []byte(secretJob), o)
	if spec != nil {
		t.Fatal("loaded")
	}
	n := 0
	for _, d := range list {
		var err error = d
		var as diag.Diagnostic
		if errors.As(err, &as) && as.Code == diag.CodePlainSecret && as.Severity == plugins.Fail {
			n++
		}
	}
	if n != 2 {
		t.Errorf("%d plain secrets refused, want 2 (url and token):\n%s", n, show(list))
	}
}

func TestRefer(t *testing.T) {
	s := &job.Spec{Reader: job.Side{Plugin: "r", Config: []byte(`{"password": "hunter2", "connection": [{"password": "hunter3"}], "table": "t"}`)},
		Writer:  job.Side{Plugin: "w", Config: []byte(`{"a.key": "hunter4", "a_key": "hunter5"}`)},
		Secrets: []string{"/reader/password", "/reader/connection/0/password", "/writer/a.key", "/writer/a_key"}}
	out, names, err := s.Refer()
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"READER_PASSWORD", "READER_CONNECTION_0_PASSWORD", "WRITER_A_KEY", "WRITER_A_KEY_3"}
	if diff := cmp.Diff(want, names); diff != "" {
		t.Errorf("names (-want +got):\n%s", diff)
	}
	text := string(out.Reader.Config) + string(out.Writer.Config)
	for _, name := range want {
		if !strings.Contains(text, `"${env:`+name+`}"`) {
			t.Errorf("no reference to %s in %s", name, text)
		}
	}
	if strings.Contains(text, "hunter") || !strings.Contains(string(s.Reader.Config), "hunter2") {
		t.Errorf("a secret is left, or the spec itself was changed: %s", text)
	}
}

// FlinkX and DataX accept a password of digits without quotes.
func TestNumericPasswordIsASecret(t *testing.T) {
	const password = "918273645"
	text := `{"job": {"content": [{
	  "reader": {"name": "mysqlreader", "parameter": {"username": "u", "password": ` + password + `,
	    "connection": [{"jdbcUrl": ["jdbc:mysql://h/d"], "table": ["t"]}]}},
	  "writer": {"name": "hdfswriter", "parameter": {"path": "/x"}}}]}}`
	spec, list := Parse("s.json", []byte(text), testOptions(t))
	if spec == nil {
		t.Fatal(show(list))
	}
	key := job.NewKey()
	encrypted, err := job.Encrypt(spec, key)
	if err != nil {
		t.Fatal(err)
	}
	for _, shown := range []string{string(encrypted.Reader.Config), string(spec.Masked().Reader.Config), show(list)} {
		if strings.Contains(shown, password) {
			t.Errorf("the password is visible in %s", shown)
		}
	}
	if _, values, err := job.Decrypt(encrypted, key); err != nil || !slices.Equal(values, []string{password}) {
		t.Errorf("decrypted %q, %v", values, err)
	}
	for number, want := range map[string]bool{password: true, "1": false} { // as release 0.1.0 stored it
		old := *spec
		old.Secrets, old.Reader.Config = nil, bytes.Replace(spec.Reader.Config, []byte(`"`+password+`"`), []byte(number), 1)
		if got := old.QuoteNumericSecrets(spec).Masked(); cmp.Equal(got, spec.Masked()) != want {
			t.Errorf("stored password %s: got %s, want the same job: %t", number, got.Reader.Config, want)
		}
	}
}

func TestPasswordThatLooksLikeAReference(t *testing.T) {
	for _, password := range []string{"file:x7", "${env:X7}", "${sealed:x7}"} {
		environment, key := testEnvironment(), job.NewKey()
		environment.Getenv = func(string) (string, bool) { return password, true }
		resolved, _, _ := loadSecretJob(t).Resolve(environment)
		encrypted, err := job.Encrypt(resolved, key)
		if err != nil {
			t.Fatal(err)
		}
		decrypted, values, err := job.Decrypt(encrypted, key)
		if err != nil || !slices.Contains(values, password) {
			t.Fatalf("decrypted %q, %v", values, err)
		}
		for _, s := range []*job.Spec{resolved, encrypted, decrypted} {
			if shown := string(s.Masked().Reader.Config); strings.Contains(shown, password) {
				t.Errorf("the password is visible in %s", shown)
			}
		}
	}
}
