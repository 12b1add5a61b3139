//go:build long

package kerberos

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

const protections = "authentication,integrity,privacy"

// startHadoop starts a cluster in which alice has a home.
func startHadoop(t *testing.T, opts cluster.HadoopOptions) *cluster.SecureHadoop {
	t.Helper()
	h := closed(cluster.StartSecureHadoop(t.Context(), opts, protections, protections))(t)
	must(t, h.Mkdir(t.Context(), "/user/alice", "alice", "700"))
	return h
}

// useHDFS writes and reads a file with each protection, by keytab and by ticket cache.
func useHDFS(t *testing.T, h *cluster.SecureHadoop, user shell) {
	user.run(t, "kinit", "-k", "-t", h.Keytab, "alice")
	for name, o := range map[string]login.Options{"keytab": {Env: user.lookup, Principal: "alice", Keytab: h.Keytab}, "cache": {Env: user.lookup}} {
		for protection := range strings.SplitSeq(protections, ",") {
			t.Run(name+" "+protection, func(t *testing.T) {
				conf, err := hadoopconf.Load(h.ConfDir(), user.lookup)
				must(t, err)
				conf.Set("hadoop.rpc.protection", protection, "the test")
				f := closed(hdfs.New(conf, "", hdfs.Options{Login: login.NewSource(o), RPC: yarnrpc.Options{RetryFor: rig.Timeout}}))(t)
				file := "/user/alice/" + name + "-" + protection
				must(t, fsys.WriteFileExclusive(t.Context(), f, file, []byte(file), 0o600))
				if got, err := fsys.ReadFile(t.Context(), f, file, 100); err != nil || string(got) != file {
					t.Errorf("read %q, %v", got, err)
				}
			})
		}
	}
}

// KDC, clients and servers permit only RC4.
func TestHadoopWithRC4(t *testing.T) {
	for _, opts := range onRC4 {
		t.Run(fmt.Sprint("Hadoop ", opts.Version), func(t *testing.T) {
			opts.KDC = closed(cluster.StartKDCWith(t.Context(), cluster.KDCOptions{Enctypes: "rc4-hmac"}))(t)
			h := startHadoop(t, opts)
			user := shell{"KRB5_CONFIG=" + h.KDC.Conf, "KRB5CCNAME=" + t.TempDir() + "/cache"}
			useHDFS(t, h, user)
			if ticket, err := user.ticket(t, "", "", "nn/localhost"); err != nil || ticket.Key.KeyType != 23 {
				t.Errorf("the session key is not RC4: %v", err)
			}
		})
	}
}

// The services and users are accounts of Active Directory. The keytabs have another key version than the accounts, the KDC is
// only in DNS, and alice is in 1,000 groups.
func TestHadoopWithActiveDirectory(t *testing.T) {
	ad := closed(cluster.StartActiveDirectory(t.Context()))(t)
	closed(cluster.StartDNS(t.Context(), kdcHost, "--srv-host=_kerberos._udp.test.local,kdc.test.local,"+portOf(ad), "--srv-host=_kerberos._tcp.test.local,kdc.test.local,"+portOf(ad)))(t)
	opts := onActiveDirectory
	opts.KDC = ad
	opts.HDFSSite = map[string]string{"dfs.webhdfs.user.provider.user.pattern": ".*"}
	opts.CoreSite = map[string]string{"hadoop.security.auth_to_local.mechanism": "MIT", // no rule is for bob
		"hadoop.security.auth_to_local": "RULE:[2:$1](nn|dn|rm|nm)s/.*/root/ RULE:[1:$1](alice|root)"}
	h := startHadoop(t, opts)
	must(t, ad.AddGroups(t.Context(), "alice", 1000))
	user := shell{"KRB5_CONFIG=" + rig.File(t, "krb5.conf", "[libdefaults]\ndefault_realm = TEST.LOCAL\ndns_canonicalize_hostname = fallback\n"), "KRB5CCNAME=KEYRING:persistent:0"}
	defer user.run(t, "kdestroy", "-A")
	useHDFS(t, h, user)

	ticket, err := user.ticket(t, "", "", "nn/localhost")
	must(t, err)
	if sealed := ticket.Ticket.EncPart; len(sealed.Cipher) < 8000 || sealed.KVNO < 2 {
		t.Errorf("the ticket has %d bytes and key version %d", len(sealed.Cipher), sealed.KVNO)
	}
	t.Run("password", func(t *testing.T) {
		l, err := krb.New(krb.Options{Env: user.lookup, Principal: "ALICE", Password: cluster.DirectoryPassword})
		must(t, err)
		_, err = l.Ticket(t.Context(), "nn/LOCALHOST") // Active Directory ignores the case
		must(t, err)
	})
	t.Run("only UDP", func(t *testing.T) {
		only := shell{"KRB5_CONFIG=" + rig.File(t, "krb5.conf", "[realms]\nTEST.LOCAL = {\nkdc = "+relayUDP(t, ad.Addr())+"\n}\n")}
		_, err := only.ticket(t, "alice@TEST.LOCAL", h.Keytab, "nn/localhost")
		wantError(t, err, "too large for UDP", "can be reached")
	})

	var program rig.Program
	defer func() { must(t, program.Close()) }()
	r := rig.New(t, h.Hadoop, nil, &program)
	must(t, h.Mkdir(t.Context(), "/user/bob@TEST.LOCAL", "bob@TEST.LOCAL", "700"))
	for name, credentials := range map[string][]string{"alice": nil, "bob@TEST.LOCAL": {"--principal", "bob", "--keytab", h.Keytab}} {
		t.Run("submit as "+name, func(t *testing.T) {
			target := "/user/" + name + "/out/rows"
			job := rig.Job{Name: "rows", Writer: rig.Text(target, nil),
				Reader: rig.Side{Name: "stream", Parameter: rig.Params{"rows": 10, "column": []any{map[string]any{"name": "id", "type": "id"}}}}}
			r.Succeeded(t, r.Run(t, rig.Call{Args: append([]string{"submit", job.File(t), "-o", "json"}, credentials...), Env: user}), target, 10)
		})
	}
}

// relayUDP is a firewall that lets only UDP through to a KDC. It returns its address.
func relayUDP(t *testing.T, kdc string) string {
	front, back := closed(net.ListenPacket("udp", "127.0.0.1:0"))(t), closed(net.Dial("udp", kdc))(t)
	go func() { // until the sockets are closed
		packet := make([]byte, 1<<16)
		for {
			n, client, err := front.ReadFrom(packet)
			if err == nil {
				_, err = back.Write(packet[:n])
			}
			if err == nil {
				n, err = back.Read(packet)
			}
			if err == nil {
				_, err = front.WriteTo(packet[:n], client)
			}
			if err != nil {
				return
			}
		}
	}()
	return front.LocalAddr().String()
}
