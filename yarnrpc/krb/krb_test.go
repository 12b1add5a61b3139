package krb

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/keytab"
)

const krb5conf = `
# comment
[libdefaults]
  default_realm = TEST.LOCAL
  udp_preference_limit = 1465
  dns_lookup_kdc = false
  default_tkt_enctypes = aes
[realms]
  TEST.LOCAL = {
    kdc = 127.0.0.1:1
  }
`

// machine is a folder with a krb5.conf, and the environment that names it.
func machine(t *testing.T, conf string, more ...string) (dir string, env func(string) (string, bool)) {
	t.Helper()
	dir = t.TempDir()
	path := filepath.Join(dir, "krb5.conf")
	write(t, path, strings.ReplaceAll(conf, "HERE", dir))
	values := map[string]string{"KRB5_CONFIG": path}
	for i := 0; i < len(more); i += 2 {
		values[more[i]] = strings.ReplaceAll(more[i+1], "HERE", dir)
	}
	return dir, func(name string) (string, bool) { v, ok := values[name]; return v, ok }
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestConfigurationWithIncludes(t *testing.T) {
	dir, env := machine(t, "includedir HERE/conf.d\ninclude HERE/more.conf\n"+krb5conf)
	write(t, dir+"/conf.d/realms", "[realms]\nOTHER = {\n kdc = 127.0.0.1\n}\n")
	write(t, dir+"/conf.d/cache.conf", "[libdefaults]\n default_ccache_name = KEYRING:persistent:%{uid}\n")
	write(t, dir+"/conf.d/ignored.rpmsave", "no configuration at all")
	write(t, dir+"/more.conf", "[libdefaults]\n default_realm = FIRST.LOCAL\n[domain_realm]\n.example.com = OTHER\n")
	c, err := loadConf(env)
	if err != nil {
		t.Fatal(err)
	}
	cache := c.value("libdefaults", "default_ccache_name")
	if c.defaultRealm() != "FIRST.LOCAL" || cache != "KEYRING:persistent:%{uid}" || c.mappedRealm("nn1.example.com") != "OTHER" {
		t.Errorf("realm %s, cache %s, realm of a host %s", c.defaultRealm(), cache, c.mappedRealm("nn1.example.com"))
	}
	for realm, want := range map[string]string{"OTHER": "127.0.0.1:88", "TEST.LOCAL": "127.0.0.1:1"} {
		if got, err := (&kdcs{conf: c}).locate(t.Context(), realm); strings.Join(got, " ") != want || err != nil {
			t.Errorf("%s has the KDCs %v, %v", realm, got, err)
		}
	}
}

func TestFilesThatIncludeEachOther(t *testing.T) {
	_, env := machine(t, "include HERE/krb5.conf\n")
	if _, err := loadConf(env); err == nil || !strings.Contains(err.Error(), "include each other") {
		t.Errorf("got %v", err)
	}
}

// Each mistake has a message that names the values, and a command.
func TestCredentialsThatCannotWork(t *testing.T) {
	raw := alicesKeytab(t)
	for name, tt := range map[string]struct {
		conf string
		env  []string
		o    Options
		want string // parts of the text
		hint string
	}{
		"no ticket":     {krb5conf, []string{"KRB5CCNAME", "FILE:HERE/none"}, Options{}, "no Kerberos ticket|/none|krb5.conf", "kinit"},
		"damaged cache": {krb5conf, []string{"KRB5CCNAME", "HERE/damaged"}, Options{}, "/damaged|damaged", "kinit"},
		"empty cache":   {krb5conf, []string{"KRB5CCNAME", "HERE/empty"}, Options{}, "/empty|damaged", "kinit"},
		"other type":    {krb5conf, []string{"KRB5CCNAME", "MEMORY:a"}, Options{}, "MEMORY:a|KEYRING and KCM", "export KRB5CCNAME=FILE:"},
		"no KCM server": {"[libdefaults]\nkcm_socket = HERE/kcm\n", []string{"KRB5CCNAME", "KCM:"}, Options{}, "KCM:|/kcm", "sssd-kcm"},
		"folder":        {krb5conf, []string{"KRB5CCNAME", "DIR:HERE/caches"}, Options{}, "no Kerberos ticket|/caches", "kinit"},
		"no realm":      {"[libdefaults]\n", nil, Options{Principal: "alice", Keytab: "HERE/alice.keytab"}, "alice has no realm", "alice@REALM"},
		"no keytab":     {krb5conf, nil, Options{Principal: "alice"}, "only one of both", "both"},
		"missing":       {krb5conf, nil, Options{Principal: "alice", Keytab: "HERE/none"}, "keytab|/none", "klist"},
		"damaged":       {krb5conf, nil, Options{Principal: "alice", Keytab: "HERE/damaged"}, "keytab|/damaged", "klist"},
		"other":         {krb5conf, nil, Options{Principal: "bob", Keytab: "HERE/alice.keytab"}, "no key of bob@TEST.LOCAL|alice@TEST.LOCAL", "another keytab"},
		"bad conf":      {"[realms]\n nonsense }\n", nil, Options{Principal: "alice", Keytab: "HERE/alice.keytab"}, "krb5.conf", "KRB5_CONFIG"},
		"no conf":       {krb5conf, []string{"KRB5_CONFIG", "HERE/none.conf"}, Options{}, "none.conf", "KRB5_CONFIG"},
	} {
		t.Run(name, func(t *testing.T) {
			dir, env := machine(t, tt.conf, tt.env...)
			write(t, dir+"/alice.keytab", string(raw))
			write(t, dir+"/damaged", "\x05\x04\x00\x0c\x00\x01\x00\x08")
			write(t, dir+"/empty", "")
			write(t, dir+"/caches/primary", "tkt1\n")
			tt.o.Env, tt.o.Keytab = env, strings.ReplaceAll(tt.o.Keytab, "HERE", dir)
			_, err := New(tt.o)
			var own *Error
			if !errors.As(err, &own) {
				t.Fatalf("got %v", err)
			}
			for part := range strings.SplitSeq(tt.want, "|") {
				if !strings.Contains(own.Text, part) {
					t.Errorf("%q is not in: %s", part, own.Text)
				}
			}
			if !strings.Contains(own.Hint, tt.hint) {
				t.Errorf("hint %q, want %q in it", own.Hint, tt.hint)
			}
		})
	}
}

func TestNoKDC(t *testing.T) {
	dir, env := machine(t, krb5conf)
	raw := alicesKeytab(t)
	write(t, dir+"/alice.keytab", string(raw))
	l, err := New(Options{Env: env, Principal: "alice", Keytab: dir + "/alice.keytab"})
	if err != nil {
		t.Fatal(err)
	}
	_, err = l.Ticket(t.Context(), "nn/localhost")
	var own *Error
	if !errors.As(err, &own) || !own.Temporary || !strings.Contains(own.Text, "127.0.0.1:1") || !strings.Contains(own.Text, "alice@TEST.LOCAL") {
		t.Errorf("got %#v", err)
	}
}

func TestShortNames(t *testing.T) {
	const hadoop = `RULE:[2:$1/$2@$0]([nd]n/.*@TEST.LOCAL)s/.*/hdfs/ RULE:[1:$1@$0](.*@PARTNER.COM)s/@.*//L
RULE:[1:$1@$0](a.*@OTHER)s/a(.)/$1/g DEFAULT`
	for _, tt := range []struct{ rules, principal, want string }{
		{"", "alice@TEST.LOCAL", "alice"},
		{"", "alice", "alice"},
		{"", "nn/host@TEST.LOCAL", "nn"},
		{"", "alice@PARTNER.COM", ""},
		{hadoop, "nn/host@TEST.LOCAL", "hdfs"},
		{hadoop, "Bob@PARTNER.COM", "bob"},
		{hadoop, "alice@TEST.LOCAL", "alice"},
		{`RULE:[1:$1@$0](.*@\QAD.CORP\E$)s/@\QAD.CORP\E$//`, "carol@AD.CORP", "carol"}, // as Cloudera Manager writes it
		{hadoop, "abac@OTHER", ""}, // "bc@OTHER" is no short name
	} {
		r, err := ParseRules(tt.rules, "TEST.LOCAL")
		if err != nil {
			t.Fatal(err)
		}
		if got, err := r.Short(tt.principal); got != tt.want || (err != nil) != (tt.want == "") {
			t.Errorf("%s: %q, %v, want %q", tt.principal, got, err, tt.want)
		}
	}
	for _, bad := range []string{"RULE:", "RULE:[0:$1]", "RULE:[1:$1](*)", "default", "RULE:[1:$1]s/(/x/"} {
		if _, err := ParseRules(bad, "R"); err == nil {
			t.Errorf("%s was accepted", bad)
		}
	}
}

// alicesKeytab is a keytab with one key, as a file.
func alicesKeytab(t testing.TB) []byte {
	t.Helper()
	keys := keytab.New()
	if err := keys.AddEntry("alice", "TEST.LOCAL", "secret", time.Unix(1700000000, 0), 1, 18); err != nil {
		t.Fatal(err)
	}
	raw, err := keys.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// FuzzFiles: whatever is in the files of a login, there is a login or an error.
func FuzzFiles(f *testing.F) {
	f.Add([]byte(krb5conf), alicesKeytab(f), []byte("\x05\x04\x00\x00"))
	// A ticket cache of version 4 (MIT's ccache format): header, principal alice@R, one ticket of krbtgt/R@R.
	name := "\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00\x00\x01R\x00\x00\x00\x05alice"
	server := "\x00\x00\x00\x02\x00\x00\x00\x02\x00\x00\x00\x01R\x00\x00\x00\x06krbtgt\x00\x00\x00\x01R"
	times := "\x65\x00\x00\x00\x65\x00\x00\x00\x7f\x00\x00\x00\x7f\x00\x00\x00"
	f.Add([]byte("[libdefaults]\n default_realm = R\n"), []byte{5, 2}, []byte("\x05\x04\x00\x0c\x00\x01\x00\x08\xff\xff\xff\xff\x00\x00\x00\x00"+name+name+server+
		"\x00\x12\x00\x00\x00\x02kk"+times+"\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x01t\x00\x00\x00\x00"))
	// The ticket claims to have more than a billion addresses.
	f.Add([]byte(krb5conf), []byte{5, 2}, []byte("\x05\x04\x00\x00"+name+name+server+"\x00\x12\x00\x00\x00\x02kk"+times+"\x00\x00\x00\x00\x00\x69\x00\x00\x00"))
	f.Fuzz(func(t *testing.T, conf, keys, cache []byte) {
		dir := t.TempDir()
		for name, content := range map[string][]byte{"krb5.conf": conf, "keytab": keys, "cache": cache} {
			write(t, filepath.Join(dir, name), string(content))
		}
		env := func(name string) (string, bool) {
			return dir + map[string]string{"KRB5_CONFIG": "/krb5.conf", "KRB5CCNAME": "/cache"}[name], true
		}
		for _, o := range []Options{{Env: env}, {Env: env, Principal: "alice@TEST.LOCAL", Keytab: dir + "/keytab"}} {
			l, err := New(o)
			var own *Error
			if err != nil && !errors.As(err, &own) || err == nil && !strings.Contains(l.Principal(), "@") {
				t.Errorf("login %v, %v", l, err)
			}
		}
	})
}

// What is exported logs in elsewhere, and holds no other key.
func TestExport(t *testing.T) {
	dir, env := machine(t, "include HERE/more.conf\n"+krb5conf)
	write(t, dir+"/more.conf", "[realms]\nOTHER = {\n kdc = 127.0.0.1\n}\n")
	keys := keytab.New()
	for _, name := range []string{"bob", "alice"} {
		if err := keys.AddEntry(name, "TEST.LOCAL", "secret", time.Now(), 3, 18); err != nil {
			t.Fatal(err)
		}
	}
	raw, err := keys.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	write(t, dir+"/all", string(raw))
	l, err := New(Options{Env: env, Principal: "alice", Keytab: dir + "/all"})
	if err != nil {
		t.Fatal(err)
	}
	exported, conf, err := l.Export()
	if err != nil {
		t.Fatal(err)
	}
	write(t, dir+"/there/keytab", string(exported))
	write(t, dir+"/there/krb5.conf", string(conf))
	if name, err := PrincipalOf(dir + "/there/keytab"); err != nil || name != "alice@TEST.LOCAL" {
		t.Errorf("principal %q, %v", name, err)
	}
	there := func(name string) (string, bool) { return dir + "/there/krb5.conf", name == "KRB5_CONFIG" }
	l, err = New(Options{Env: there, Principal: "alice@TEST.LOCAL", Keytab: dir + "/there/keytab"})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := l.kdcs.locate(t.Context(), "OTHER"); len(got) != 1 || err != nil || l.DefaultRealm() != "TEST.LOCAL" {
		t.Errorf("KDCs of the included realm: %v, %v; default realm %s", got, err, l.DefaultRealm())
	}
	if _, err := New(Options{Env: there, Principal: "bob@TEST.LOCAL", Keytab: dir + "/there/keytab"}); err == nil {
		t.Error("the key of bob was exported")
	}
}

// gokrb5 quotes the content of a truncated keytab, with its keys.
func TestErrorOfTruncatedKeytabHasNoKey(t *testing.T) {
	raw := string(alicesKeytab(t))
	dir, env := machine(t, krb5conf)
	file := dir + "/alice.keytab"
	write(t, file, raw[:len(raw)-1])
	_, err := New(Options{Env: env, Principal: "alice", Keytab: file})
	if want := "read keytab " + file + ": the file is damaged"; err == nil || err.Error() != want {
		t.Errorf("got %q, want %q", err, want)
	}
}
