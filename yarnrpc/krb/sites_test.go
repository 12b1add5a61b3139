package krb_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func start(t *testing.T, opts cluster.KDCOptions) *cluster.KDC {
	t.Helper()
	testenv.Need(t, "Kerberos")
	k, err := cluster.StartKDCWith(t.Context(), opts)
	must(t, err)
	t.Cleanup(func() { must(t, k.Close()) })
	return k
}

func keysOf(t *testing.T, k *cluster.KDC, principals ...string) string {
	t.Helper()
	file, err := k.Keytab(t.Context(), strings.ReplaceAll(principals[0], "/", "-"), principals...)
	must(t, err)
	return file
}

func file(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "krb5.conf")
	must(t, os.WriteFile(name, []byte(text), 0o600))
	return name
}

func variables(conf, cache string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		value, ok := map[string]string{"KRB5_CONFIG": conf, "KRB5CCNAME": cache}[name]
		return value, ok
	}
}

// worksLikeMIT wants a ticket for the service: from kinit and kvno, then from the keytab, from the cache of kinit, and from
// the files that an ApplicationMaster gets. It returns one of the tickets.
func worksLikeMIT(t *testing.T, conf, principal, keytab, service string) (ticket *krb.Ticket) {
	t.Helper()
	cache := filepath.Join(t.TempDir(), "cache")
	vars := []string{"KRB5_CONFIG=" + conf, "KRB5CCNAME=" + cache}
	must(t, cluster.KinitAndKvno(t.Context(), vars, principal, keytab, service))
	again := exec.Command("kinit", "-k", "-t", keytab, principal) // removes the ticket of kvno
	again.Env = vars
	must(t, again.Run())
	byKeytab := krb.Options{Env: variables(conf, ""), Principal: principal, Keytab: keytab}
	l, err := krb.New(byKeytab)
	must(t, err)
	keys, merged, err := l.Export()
	must(t, err)
	for name, o := range map[string]krb.Options{"keytab": byKeytab, "cache": {Env: variables(conf, cache)},
		"export": {Env: variables(file(t, string(merged)), ""), Principal: l.Principal(), Keytab: file(t, string(keys))}} {
		l, err := krb.New(o)
		must(t, err)
		if ticket, err = l.Ticket(t.Context(), service); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := l.RealmOf(service); got != ticket.Ticket.Realm {
			t.Errorf("%s: the service is said to be in %s, and the ticket is of %s", name, got, ticket.Ticket.Realm)
		}
	}
	return ticket
}

// noDNS keeps MIT's programs and weft away from the resolver.
const noDNS = "[libdefaults]\ndns_lookup_kdc = false\ndns_canonicalize_hostname = false\nqualify_shortname = \"\"\n"

func TestSyntaxThatMITAccepts(t *testing.T) {
	keys := keytab(t, "syntax", "ivan", "nn/syntax")
	const realm, realms = "[libdefaults]\ndefault_realm = TEST.LOCAL\n", "[realms]\nTEST.LOCAL = {\nkdc = ADDRESS\n}\n"
	for name, text := range map[string]string{
		"RHEL 9":            realm + "dns_canonicalize_hostname = fallback\nspake_preauth_groups = edwards25519\n" + realms,
		"unused values":     realm + "forwardable = on\nproxiable = nil\nrenew_lifetime = 1-00:00:00\nkdc_timeout = 3000\nkdc_default_options = 16\npreferred_preauth_types = 17, 16\nextra_addresses = gateway\n" + realms,
		"text on top":       "Managed by Puppet\nkdc = {\n" + realm + realms,
		"CR LF and tabs":    strings.ReplaceAll("[libdefaults]\n\tdefault_realm\t=\tTEST.LOCAL \n"+realms, "\n", "\r\n"),
		"quotes":            "[libdefaults]\ndefault_realm = \"TEST.LOCAL\"\n[realms]\nTEST.LOCAL = {\nkdc = \"ADDRESS\"\n}\n",
		"brace on own line": realm + "[realms]\nTEST.LOCAL =\n{\nauth_to_local_names =\n{\na = b\n}\nkdc = ADDRESS\n}\n",
		"final marks":       realm + "[realms]*\nTEST.LOCAL* = {\nkdc* = ADDRESS\n}*\n",
		"subsections":       realm + "OTHER = {\ndefault_realm = WRONG\n}\n[realms]\nTEST.LOCAL = {\nauth_to_local = RULE:[1:$1@$0](.{3}@A)s/@.*//\nv4_instance_convert = {\nkdc = wrong\n}\nkdc = ADDRESS\n}\n",
		"realm twice":       realm + "[realms]\nTEST.LOCAL = {\nadmin_server = none\n}\n" + realms,
		"first KDC is down": realm + "[realms]\nTEST.LOCAL = {\nkdc = 127.0.0.1:1\nkdc = ADDRESS\n}\n",
		"no last brace":     realm + "[realms]\nTEST.LOCAL = {\nkdc = ADDRESS",
		"old cache format":  realm + "ccache_type = 2\n" + realms,
		"cache format 3":    realm + "ccache_type = 3\n" + realms,
		"families":          realm + "default_tkt_enctypes = DEFAULT -rc4\ndefault_tgs_enctypes = camellia,aes\n" + realms,
	} {
		t.Run(name, func(t *testing.T) {
			worksLikeMIT(t, file(t, noDNS)+":"+file(t, strings.ReplaceAll(text, "ADDRESS", kdc(t).Addr())), "ivan", keys, "nn/syntax")
		})
	}
}

func TestKDCWithoutTCP(t *testing.T) {
	k := start(t, cluster.KDCOptions{UDPOnly: true, Preauth: true})
	worksLikeMIT(t, k.Conf, "alice", keysOf(t, k, "alice", "nn/udp"), "nn/udp")
}

// A firewall lets a connection hang. The next KDC is asked long before the time-out, also if each caller waits only briefly.
func TestKDCThatIsSilent(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer silent.Close()
	conf := file(t, fmt.Sprintf("[realms]\nTEST.LOCAL = {\nkdc = %s\n}\n", silent.Addr())) + ":" + kdc(t).Conf
	l, err := krb.New(krb.Options{Env: variables(conf, ""), Principal: "judy", Keytab: keytab(t, "judy", "judy", "nn/silent")})
	must(t, err)
	must(t, cluster.Await(t.Context(), 14*time.Second, "a ticket", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
		defer cancel()
		_, err := l.Ticket(ctx, "nn/silent")
		return err
	}))
}

func TestEveryEncryptionType(t *testing.T) {
	for name, id := range map[string]int32{"rc4-hmac": 23, "des3-cbc-sha1": 16, "aes128-cts": 17, "aes128-sha2": 19, "aes256-sha2": 20} {
		t.Run(name, func(t *testing.T) {
			k := start(t, cluster.KDCOptions{Enctypes: name, Preauth: true})
			if ticket := worksLikeMIT(t, k.Conf, "alice", keysOf(t, k, "alice", "nn/types"), "nn/types"); ticket.Key.KeyType != id {
				t.Errorf("the session key has type %d", ticket.Key.KeyType)
			}
			must(t, k.Admin(t.Context(), "addprinc -pw secret -e "+name+":special bob")) // with a random salt
			l, err := krb.New(krb.Options{Env: variables(k.Conf, ""), Principal: "bob", Password: "secret"})
			must(t, err)
			_, err = l.Ticket(t.Context(), "nn/types")
			must(t, err)
		})
	}
}

func TestKeytabsFromPasswords(t *testing.T) {
	k := start(t, cluster.KDCOptions{Preauth: true})
	keysOf(t, k, "nn/versions")
	must(t, k.Admin(t.Context(), "addprinc -pw new -kvno 7 alice"))
	made := func(passwordsAndVersions ...any) string {
		keys := filepath.Join(t.TempDir(), "keytab")
		for i := 0; i < len(passwordsAndVersions); i += 2 {
			must(t, k.AddPasswordKeys(t.Context(), keys, "alice", passwordsAndVersions[i].(string), passwordsAndVersions[i+1].(int)))
		}
		return keys
	}
	worksLikeMIT(t, k.Conf, "alice", made("new", 1), "nn/versions")
	worksLikeMIT(t, k.Conf, "alice", made("new", 9, "old", 7), "nn/versions")
	ticket := func(keys, password string) error {
		l, err := krb.New(krb.Options{Env: variables(k.Conf, ""), Principal: "alice", Keytab: keys, Password: password})
		must(t, err)
		_, err = l.Ticket(t.Context(), "nn/versions")
		return err
	}
	must(t, ticket(made("old", 6, "new", 1), "")) // kinit tries only the highest version
	must(t, ticket("", "new"))
	wantError(t, ticket(made("old", 7), ""), "ask for a new keytab", "refuses the key")
	wantError(t, ticket("", "old"), "kinit alice@TEST.LOCAL", "by password", "refuses the password")
}

// Users of USERS.CORP reach the services of a realm only through CORP.
func TestRealmsInBetween(t *testing.T) {
	conf := noDNS + "default_realm = USERS.CORP\n[domain_realm]\nfar.example = HADOOP\n.near.example = DATA.CORP\n[realms]\n"
	realms := map[string]*cluster.KDC{}
	for _, name := range []string{"USERS.CORP", "CORP", "HADOOP", "DATA.CORP"} {
		realms[name] = start(t, cluster.KDCOptions{Realm: name})
		conf += fmt.Sprintf("%s = {\nkdc = %s\n}\n", name, realms[name].Addr())
	}
	ctx := t.Context()
	must(t, errors.Join(realms["CORP"].Trust(ctx, realms["USERS.CORP"]), realms["HADOOP"].Trust(ctx, realms["CORP"]), realms["DATA.CORP"].Trust(ctx, realms["CORP"])))
	keys := keysOf(t, realms["USERS.CORP"], "alice")
	keysOf(t, realms["HADOOP"], "nn/nn1.far.example")
	keysOf(t, realms["DATA.CORP"], "nn/nn1.near.example")
	keysOf(t, realms["CORP"], "nn/nn1.corp", "nn/nn1.referred.example")
	configure := func(realm, more string) {
		text, err := os.ReadFile(realms[realm].Conf)
		must(t, errors.Join(err, os.WriteFile(realms[realm].Conf, append(text, more...), 0o644), realms[realm].Stop(), realms[realm].Start(ctx)))
	}
	const capaths = "[capaths]\nUSERS.CORP = {\nHADOOP = CORP\n}\n"
	configure("HADOOP", capaths) // it checks the way, too
	// This KDC knows no way to HADOOP, and refers clients to CORP for one domain.
	configure("USERS.CORP", "[capaths]\nUSERS.CORP = {\nHADOOP = .\n}\n[domain_realm]\n.referred.example = CORP\n")

	for service, want := range map[string]string{"nn/nn1.far.example": "HADOOP", "nn/nn1.near.example": "DATA.CORP", "nn/nn1.corp": "CORP", "nn/nn1.referred.example": "CORP"} {
		t.Run(service, func(t *testing.T) {
			if ticket := worksLikeMIT(t, file(t, conf+capaths), "alice", keys, service); ticket.Ticket.Realm != want || ticket.Realm != "USERS.CORP" {
				t.Errorf("a ticket of %s for a user of %s", ticket.Ticket.Realm, ticket.Realm)
			}
		})
	}
	l, err := krb.New(krb.Options{Env: variables(file(t, conf), ""), Principal: "alice", Keytab: keys})
	must(t, err)
	_, err = l.Ticket(ctx, "nn/nn1.far.example")
	wantError(t, err, "[capaths]", "is in realm HADOOP", "the KDC of USERS.CORP")
}

// A login outlasts the ticket of kinit if that may be renewed.
func TestTicketOfACacheIsRenewed(t *testing.T) {
	cache, err := kdc(t).Ticket(t.Context(), "karl", keytab(t, "karl", "karl", "nn/renewed"), 8*time.Second)
	must(t, err)
	l, err := krb.New(krb.Options{Env: env(t, cache)})
	must(t, err)
	must(t, cluster.Await(t.Context(), time.Minute, "the end of the first ticket", func(ctx context.Context) error {
		_, err := l.Ticket(ctx, "nn/renewed")
		must(t, err)
		if _, err := krb.New(krb.Options{Env: env(t, cache)}); err == nil {
			return errors.New("it is valid")
		}
		return nil
	}))
	_, err = l.Ticket(t.Context(), "nn/renewed")
	must(t, err)
}

// Java reads only the default file, so users of Hadoop fill that, whatever krb5.conf says.
func TestDefaultFileFollowsAnEmptyDefaultCache(t *testing.T) {
	dir, uid := t.TempDir(), strconv.Itoa(os.Getuid())
	conf := file(t, "[libdefaults]\ndefault_ccache_name = DIR:"+dir+"/%{uid}\n")
	defer func(old string) { *krb.FileCache = old }(*krb.FileCache)
	*krb.FileCache = dir + "/krb5cc_"
	_, err := krb.New(krb.Options{Env: variables(conf, "")})
	wantError(t, err, "kinit", "no ticket cache DIR:"+dir+"/"+uid)
	cache, err := kdc(t).Ticket(t.Context(), "lena", keytab(t, "lena", "lena"), 0)
	must(t, errors.Join(err, copyCache(cache, *krb.FileCache+uid)))
	if l, err := krb.New(krb.Options{Env: variables(conf, "")}); err != nil || l.String() != "lena@TEST.LOCAL by ticket cache "+*krb.FileCache+uid {
		t.Errorf("with the file: %v, %v", l, err)
	}
	_, err = krb.New(krb.Options{Env: variables(conf, dir+"/named")})
	wantError(t, err, "kinit", "no ticket cache "+dir+"/named")
}
