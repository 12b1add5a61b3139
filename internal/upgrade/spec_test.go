package upgrade

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/remedy"
)

func TestQuoteNumericSecrets(t *testing.T) {
	secrets := map[string]string{"/reader/password": "1234", "/reader/a~1b/1/key": "-1.50", "/writer/port": "22"}
	for _, c := range []struct {
		stored, want string
		pointers     []string
	}{
		{`{"password": 1234 , "port": 22}`, `{"password": "1234" , "port": 22}`, []string{"/reader/password"}},
		{`{"a/b":[{"key":-1.50},{"key":-1.50}],"password":1234}`, `{"a/b":[{"key":-1.50},{"key":"-1.50"}],"password":"1234"}`,
			[]string{"/reader/a~1b/1/key", "/reader/password"}},
		{`{"password":4321,"limit":1234}`, `{"password":4321,"limit":1234}`, nil},
		{`{"password":"1234"}`, `{"password":"1234"}`, nil},
		{``, ``, nil},
	} {
		if got, pointers := QuoteNumericSecrets([]byte(c.stored), "/reader", secrets); string(got) != c.want || !slices.Equal(pointers, c.pointers) {
			t.Errorf("%s: %s and %q, want %s and %q", c.stored, got, pointers, c.want, c.pointers)
		}
	}
}

func TestOnlyACommandOfSqoopMayLackItsSessionZone(t *testing.T) {
	for _, c := range []struct {
		frontEnd remedy.FrontEnd
		zone     string
		want     bool
	}{{remedy.Sqoop, "", true}, {remedy.Sqoop, "server", false}, {remedy.JobFile, "", false}} {
		if got := MayLackSessionZone(c.frontEnd, c.zone); got != c.want {
			t.Errorf("%s with the zone %q: %t, want %t", c.frontEnd, c.zone, got, c.want)
		}
	}
}
