//go:build long

package kerberos

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

const (
	service = "nn/nn1.test.local"
	kdcHost = "--host-record=kdc.test.local,127.0.0.1"
)

// Each file works with its default cache, with a keytab, and as the ApplicationMaster gets it.
func TestConfigurationsOfSystems(t *testing.T) {
	k := closed(cluster.StartKDCWith(t.Context(), cluster.KDCOptions{Enctypes: "aes256-sha2 aes256-cts rc4-hmac", Preauth: true}))(t)
	closed(cluster.StartDNS(t.Context(), kdcHost, "--srv-host=_kerberos._tcp.test.local,kdc.test.local,"+portOf(k)))(t)
	closed(cluster.StartKCM(t.Context(), "sssd"))(t)
	keys := keysOf(t, k, "alice", service)
	for name, cache := range map[string]string{"rhel7": "KEYRING:persistent:0", "rhel8": "KCM:", "rhel9": "KCM:", "freeipa": "KEYRING:persistent:0", "sssd": "KCM:", "cloudera": "/run/krb5cc_0"} {
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile("testdata/" + name + ".conf")
			must(t, err)
			user := shell{"KRB5_CONFIG=" + rig.File(t, "krb5.conf", strings.ReplaceAll(string(text), "PORT", portOf(k)))}
			user.run(t, "kinit", "-k", "-t", keys, "alice")
			defer user.run(t, "kdestroy", "-A")
			user.wantUser(t, "alice", service)
			user.run(t, "kvno", service)
			if l, err := krb.New(krb.Options{Env: user.lookup}); err != nil || !strings.HasSuffix(l.String(), "cache "+cache) {
				t.Errorf("the login is %v, %v", l, err)
			}
			l, err := krb.New(krb.Options{Env: user.lookup, Principal: "alice", Keytab: keys})
			must(t, err)
			_, err = l.Ticket(t.Context(), service)
			must(t, err)
			own, merged, err := l.Export()
			must(t, err)
			if strings.Contains(string(merged), "include") {
				t.Errorf("the exported file needs others:\n%s", merged)
			}
			_, err = shell{"KRB5_CONFIG=" + rig.File(t, "krb5.conf", string(merged))}.ticket(t, l.Principal(), rig.File(t, "keytab", string(own)), service)
			must(t, err)
		})
	}
}

func TestKDCsInDNS(t *testing.T) {
	k := closed(cluster.StartKDCWith(t.Context(), cluster.KDCOptions{UDPOnly: true}))(t)
	keys := keysOf(t, k, "alice", service)
	with := func(settings string) shell {
		return shell{"KRB5_CONFIG=" + rig.File(t, "krb5.conf", "[libdefaults]\n"+settings), "KRB5CCNAME=" + t.TempDir() + "/cache"}
	}
	var own *krb.Error
	if _, err := with("").ticket(t, "alice@TEST.LOCAL", keys, service); !errors.As(err, &own) || !own.Temporary {
		t.Errorf("while DNS is down: %#v", err)
	}
	closed(cluster.StartDNS(t.Context(), kdcHost, "--host-record=edge.test.local,127.0.0.1", "--txt-record=_kerberos.test.local,TEST.LOCAL",
		"--srv-host=_kerberos._udp.test.local,gone.test.local,88,0",
		"--srv-host=_kerberos._udp.test.local,kdc.test.local,1,1",
		"--srv-host=_kerberos._udp.test.local,kdc.test.local,"+portOf(k)+",2"))(t)
	must(t, syscall.Sethostname([]byte("edge.test.local")))
	defer func() { must(t, syscall.Sethostname([]byte("localhost"))) }()
	for settings, principal := range map[string]string{"": "alice@TEST.LOCAL", "default_realm = TEST.LOCAL": "alice", "dns_lookup_realm = true\ndns_canonicalize_hostname = false": "alice"} {
		user := with(settings)
		must(t, cluster.KinitAndKvno(t.Context(), user, principal, keys, service))
		if _, err := user.ticket(t, principal, keys, service); err != nil {
			t.Errorf("%q: %v", settings, err)
		}
	}
	_, err := with("dns_lookup_kdc = false").ticket(t, "alice@TEST.LOCAL", keys, service)
	wantError(t, err, "no KDC is known for realm TEST.LOCAL", "[realms]")
}

func TestCachesInKeyrings(t *testing.T) {
	k := closed(cluster.StartKDC(t.Context()))(t)
	keys := keysOf(t, k, "alice", "bob", service)
	for _, name := range []string{"persistent:%{uid}", "persistent:", "session:work", "user:%{uid}", "legacy-name"} {
		t.Run(name, func(t *testing.T) { testCollection(t, k, keys, "KEYRING:"+name) })
	}
	_, err := shell{"KRB5_CONFIG=" + k.Conf, "KRB5CCNAME=KEYRING:process:a"}.ticket(t, "", "", service)
	wantError(t, err, "outlast kinit", "export KRB5CCNAME=FILE:")
}

func TestCachesInKCM(t *testing.T) {
	k := closed(cluster.StartKDC(t.Context()))(t)
	keys := keysOf(t, k, "alice", "bob", service)
	for _, kind := range []string{"sssd", "heimdal"} {
		t.Run(kind, func(t *testing.T) {
			closed(cluster.StartKCM(t.Context(), kind))(t)
			testCollection(t, k, keys, "KCM:")
		})
	}
}

// testCollection follows kinit, kswitch and kdestroy in a collection of caches.
func testCollection(t *testing.T, k *cluster.KDC, keys, name string) {
	conf := "KRB5_CONFIG=" + rig.File(t, "krb5.conf", "[libdefaults]\ndefault_ccache_name = "+name+"\n") + ":" + k.Conf
	user := shell{conf}
	wantNone := func() {
		t.Helper()
		_, err := user.ticket(t, "", "", service)
		wantError(t, err, "no Kerberos ticket", "kinit")
	}
	wantNone()
	user.run(t, "kinit", "-k", "-t", keys, "alice")
	user.wantUser(t, "alice", service)
	alices := strings.Fields(user.run(t, "klist"))[2] // Ticket cache: NAME
	user.run(t, "kinit", "-k", "-t", keys, "bob")
	user.wantUser(t, "bob", service)
	shell{conf, "KRB5CCNAME=" + alices}.wantUser(t, "alice", service)
	user.run(t, "kswitch", "-p", "alice")
	user.run(t, "kvno", service)
	must(t, k.Stop())
	user.wantUser(t, "alice", service) // with the ticket of kvno
	must(t, k.Start(t.Context()))
	user.run(t, "kdestroy", "-A")
	wantNone()
}
