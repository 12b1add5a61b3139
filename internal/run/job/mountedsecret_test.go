package job

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
)

func TestMountedSecretsStayReferences(t *testing.T) {
	spec := &Spec{Reader: Side{Plugin: "a", Config: []byte(`{"password":"${kubernetes:shop/pw}","url":"x://u:${kubernetes:shop/pw}@${env:HOST}"}`)},
		Writer:  Side{Config: []byte(`{"password":"${kubernetes:dwh/.key}","note":"${kubernetes:no/secret}"}`)},
		Secrets: []string{"/reader/password", "/reader/url", "/writer/password"}}
	open, masks, found := spec.Resolve(Environment{Getenv: func(string) (string, bool) { return "h", true }})
	if len(found) > 0 || slices.Contains(masks, "${kubernetes:shop/pw}") {
		t.Fatal(found, masks)
	}
	key := NewKey()
	encrypted, err := Encrypt(open, key)
	if err != nil {
		t.Fatal(err)
	}
	stored, _, err := Decrypt(encrypted, key)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := stored.MountedSecrets(), []MountedSecret{{"dwh", ".key"}, {"shop", "pw"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	stored.ReadMounted = func(m MountedSecret) (string, error) { return `"` + m.Name, nil }
	read, err := stored.withMounted("reader")
	if err != nil || string(read.Writer.Config) != string(stored.Writer.Config) {
		t.Fatalf("the reader's side has changed the writer to %s: %v", read.Writer.Config, err)
	}
	if read, err = read.withMounted("writer"); err != nil {
		t.Fatal(err)
	}
	const want = `{"password":"\"shop","url":"x://u:\"shop@h"}{"password":"\"dwh","note":"${kubernetes:no/secret}"}`
	if got := string(read.Reader.Config) + string(read.Writer.Config); got != want {
		t.Errorf("got %s", got)
	}
	denied := errors.New("denied")
	stored.ReadMounted = func(MountedSecret) (string, error) { return "", denied }
	if _, err := stored.NewReader(nil, "", nil, nil); !errors.Is(err, denied) {
		t.Errorf("got %v", err)
	}
}

func TestMountedSecretsThatAreRefused(t *testing.T) {
	for _, c := range []struct{ pointer, text, want string }{
		{"/reader/password", "${kubernetes:shop}", "want ${kubernetes:SECRET/KEY}"},
		{"/reader/password", "${kubernetes:shop/..}", "want ${kubernetes:SECRET/KEY}"},
		{"/reader/password", "${kubernetes:../run/key}", "want ${kubernetes:SECRET/KEY}"},
		{KeyPointer + "k", "${kubernetes:shop/pw}", "only a reader or a writer"},
	} {
		if _, found := (Environment{}).resolve(c.pointer, c.text); !diag.Failed(found) || !strings.Contains(found[0].Text, c.want) {
			t.Errorf("%s: %v", c.text, found)
		}
	}
}
