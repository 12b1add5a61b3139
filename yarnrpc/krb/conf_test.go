package krb

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

func parsed(t *testing.T, text string) *conf {
	t.Helper()
	_, env := machine(t, text)
	c, err := loadConf(env)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestDurations(t *testing.T) {
	const day, byDefault = 24 * time.Hour, time.Nanosecond
	for text, want := range map[string]time.Duration{"86400": day, "24h": day, "1d": day, "1d 2h 3m 4s": day + 7384*time.Second, "36:00": 36 * time.Hour,
		"1:02:03": 3723 * time.Second, "1-02:00:00": 26 * time.Hour, "10h # a shift": 10 * time.Hour, "": byDefault, "7 days": byDefault, "0": byDefault} {
		if got := parsed(t, "[libdefaults]\nticket_lifetime = "+text).duration("ticket_lifetime", byDefault); got != want {
			t.Errorf("%q is %s, want %s", text, got, want)
		}
	}
}

func TestListsOfEncryptionTypes(t *testing.T) {
	for text, want := range map[string][]int32{
		"":                              {18, 17, 20, 19, 16, 23},
		"permitted_enctypes = RC4-HMAC": {23},
		"permitted_enctypes = rc4\ndefault_tkt_enctypes = aes128-cts,aes256-sha2": {17, 20},
		"default_tkt_enctypes = DEFAULT -des3 -aes +aes256-cts":                   {23, 18},
		"default_tkt_enctypes = camellia des-cbc-crc aes128-sha1":                 {17},
	} {
		if got := parsed(t, "[libdefaults]\n"+text).enctypes(loginTypes); !slices.Equal(got, want) {
			t.Errorf("%q gives %v, want %v", text, got, want)
		}
	}
}

func TestRealmsOfHosts(t *testing.T) {
	c := parsed(t, "[domain_realm]\n.example.com = DOT\nexample.com = PLAIN\nnn1.example.com = HOST\nexample.org = ORG\n")
	for host, want := range map[string]string{"nn1.example.com": "HOST", "NN1.example.com.:1433": "HOST", "a.b.example.com": "DOT", "example.com": "PLAIN",
		"a.example.org": "ORG", "aexample.com": "", "": ""} {
		if got := c.mappedRealm(host); got != want {
			t.Errorf("%s is in %q, want %q", host, got, want)
		}
	}
}

func TestTrustPaths(t *testing.T) {
	c := parsed(t, "[capaths]\nA = {\nD = B\nD = C\nB = .\n}\n")
	for realms, want := range map[string]string{"A D": "B C", "A B": "", "EU.CORP.COM US.CORP.COM": "CORP.COM", "X.EU.CORP CORP": "EU.CORP", "CORP X.EU.CORP": "EU.CORP", "A.COM B.ORG": ""} {
		from, to, _ := strings.Cut(realms, " ")
		if got := strings.Join(c.trustPath(from, to), " "); got != want {
			t.Errorf("%s: through %q, want %q", realms, got, want)
		}
	}
}

func TestAddressesOfKDCs(t *testing.T) {
	c := parsed(t, "[realms]\nR = {\nkdc = a\nkdc = b:750 # old\nkdc = [::1]\nkdc = [::2]:89\nkdc = https://c/KdcProxy\n}\n[realms]\nR = {\nkdc = d e*\n}\n")
	got, err := (&kdcs{conf: c}).locate(t.Context(), "R")
	if want := "a:88 b:750 [::1]:88 [::2]:89 d:88 e:88"; strings.Join(got, " ") != want || err != nil {
		t.Errorf("got %v, %v, want %s", got, err, want)
	}
}

// A section with a * hides that of the later files, and only those.
func TestFinalSections(t *testing.T) {
	dir, env := machine(t, "[realms]\nA = {\nkdc = a1\n}*\nB = {\nkdc = b1\n}\n", "KRB5_CONFIG", "HERE/missing:HERE/krb5.conf:HERE/folder")
	write(t, dir+"/folder/later.conf", "[realms]\nA = {\nkdc = a2\n}\nB = {\nkdc = b2\n}\n")
	c, err := loadConf(env)
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(append(c.words("realms", "A", "kdc"), c.words("realms", "B", "kdc")...), " "); got != "a1 b1 b2" {
		t.Errorf("got %s", got)
	}
}

func TestExportedConfigurationIsTheSame(t *testing.T) {
	c := parsed(t, "[libdefaults]\na = \"x \\\" \\\\ \\n\"\nempty =\nR = {\nb = {x}\n}\n[realms]\nR = {\nkdc = a\nnames = {\nc = d\n}\nkdc = b\n}\n[capaths]\nA = {\nB = .\n}\n")
	if again := parsed(t, string(c.text())); len(c.settings) != 7 || !reflect.DeepEqual(again.settings, c.settings) {
		t.Errorf("got %q, want %q", again.settings, c.settings)
	}
}
