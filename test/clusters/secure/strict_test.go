//go:build long

package secure

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// sharedStrict starts a second cluster, which encrypts all that it can: calls, data transfer, and files in zones. The pages of
// its NodeManager require Kerberos.
var sharedStrict = sync.OnceValues(func() (*cluster.SecureHadoop, error) {
	ctx, cancel := context.WithTimeout(context.Background(), startLimit)
	defer cancel()
	h, err := cluster.StartSecureHadoop(ctx, cluster.HadoopOptions{KMS: true, AMExpiry: 2 * rig.Timeout, NodeExpiry: rig.Timeout,
		HDFSSite: map[string]string{"dfs.encrypt.data.transfer": "true", "dfs.encrypt.data.transfer.cipher.suites": "AES/CTR/NoPadding"},
		NodeSite: map[string]string{
			"hadoop.http.filter.initializers":               "org.apache.hadoop.security.AuthenticationFilterInitializer",
			"hadoop.http.authentication.type":               "kerberos",
			"hadoop.http.authentication.kerberos.principal": "HTTP/localhost@" + cluster.Realm,
			"hadoop.http.authentication.kerberos.keytab":    "${yarn.nodemanager.keytab}",
		}}, "privacy", "privacy")
	if err != nil {
		return nil, err
	}
	furtherServers = append(furtherServers, h)
	return h, h.Mkdir(ctx, "/user/alice", "alice", "700")
})

// furtherServers are those that tests have started beside the shared cluster and its Hive.
var furtherServers []io.Closer

func closeFurther() (err error) {
	for _, server := range furtherServers {
		err = errors.Join(err, server.Close())
	}
	return err
}

func strict(t testing.TB) (*cluster.SecureHadoop, *rig.Rig) {
	t.Helper()
	h, err := sharedStrict()
	if err != nil {
		t.Fatal(err)
	}
	return h, rig.New(t, h.Hadoop, nil, &program)
}

// withKeytab is a call of weft by a user of a cluster.
func withKeytab(h *cluster.SecureHadoop, user string, args ...string) rig.Call {
	return rig.Call{Args: append(args, "--principal", user, "--keytab", h.Keytab)}
}

// slowJob moves one row a second for a quarter of an hour.
func slowJob(target string) rig.Job {
	j := job(target)
	j.Reader.Parameter["rows"] = 900
	j.Setting = rig.Params{"speed": rig.Params{"channel": 1, "record": 1}}
	return j
}

func TestLogsFromNodesThatRequireKerberos(t *testing.T) {
	h, r := strict(t)
	w := r.Start(t, withKeytab(h, "alice", "submit", slowJob("/user/alice/logged").File(t), "--run-id", "logged"))
	app := w.Application(t, r, "logged")
	w.Containers(t, r, app, 1)
	nodes, err := manager(t, siteOf(t, h), keytabOf(h, "alice")).Nodes(t.Context())
	if err != nil || len(nodes) != 1 {
		t.Fatal(nodes, err)
	}
	if _, err := page(t.Context(), "http://"+nodes[0].HTTP+"/ws/v1/node/info", ""); !strings.Contains(fmt.Sprint(err), "401") {
		t.Errorf("the NodeManager does not ask for a login: %v", err)
	}
	r.Run(t, withKeytab(h, "alice", "logs", "logged")).Want(t, 0, "_000001 stdout ===", "container granted")
	w.Signal(t, os.Interrupt)
	w.Wait(t).Want(t, 130)
}

// A user of a trusted realm submits jobs. A rule of auth_to_local gives her another name, which weft needs to find her home.
func TestUserOfAnotherRealm(t *testing.T) {
	h, r := strict(t)
	partner, err := h.KDC.StartPartner(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer partner.Close()
	const principal, user = "Erin@" + cluster.PartnerRealm, "erin-partner"
	keytab, err := partner.Keytab(t.Context(), "erin", principal)
	if err != nil {
		t.Fatal(err)
	}
	cache, err := partner.Ticket(t.Context(), principal, keytab, 0)
	if err := errors.Join(err, h.Mkdir(t.Context(), "/user/"+user, user, "700")); err != nil {
		t.Fatal(err)
	}
	mapped := rig.File(t, "krb5.conf", "[domain_realm]\nlocalhost = "+cluster.Realm+"\n") + ":" + partner.Conf
	pattern := r.ConfWith(t, "dfs.namenode.kerberos.principal.pattern", "nn/*@"+cluster.Realm, "yarn.resourcemanager.principal.pattern", "rm/*@"+cluster.Realm)
	for name, call := range map[string]rig.Call{
		"keytab and default_realm": {Args: []string{"--principal", principal, "--keytab", keytab}, Env: []string{"KRB5_CONFIG=" + partner.Conf, "HADOOP_CONF_DIR=" + pattern}},
		"ticket and domain_realm":  {Env: []string{"KRB5_CONFIG=" + mapped, "KRB5CCNAME=FILE:" + cache}},
	} {
		t.Run(name, func(t *testing.T) {
			target := "/user/" + user + "/out/" + strings.Fields(name)[0]
			call.Args = append([]string{"submit", job(target).File(t), "-o", "json"}, call.Args...)
			result := r.Succeeded(t, r.Run(t, call), target, rows)
			if app := r.App(t, result.ApplicationID); app.User != user {
				t.Errorf("the application belongs to %s", app.User)
			}
		})
	}
}

// A file that is still open is read as far as its writer has synced it.
func TestReadOpenFile(t *testing.T) {
	h, _ := strict(t)
	const name, text = "/user/alice/open", "synced"
	f := connectTo(t, h, "alice")
	w, err := f.Create(t.Context(), name, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	_, err = io.WriteString(w, text)
	if err := errors.Join(err, w.Sync()); err != nil {
		t.Fatal(err)
	}
	if got, err := fsys.ReadFile(t.Context(), f, name, 100); err != nil || string(got) != text {
		t.Errorf("read %q, %v", got, err)
	}
}
