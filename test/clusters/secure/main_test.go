//go:build long

package secure

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// every is each quality of protection that a Hadoop can ask for.
const every = "authentication,integrity,privacy"

// startLimit bounds the start, which may have to download everything first.
const startLimit = 25 * time.Minute

// shared starts the cluster when the first test asks for it.
var shared = sync.OnceValues(func() (*cluster.SecureHadoop, error) {
	ctx, cancel := context.WithTimeout(context.Background(), startLimit)
	defer cancel()
	started = true
	return cluster.StartSecureHadoop(ctx, cluster.HadoopOptions{HA: true, AMExpiry: rig.Timeout, NodeExpiry: rig.Timeout,
		YarnSite: map[string]string{"yarn.acl.enable": "true", "yarn.admin.acl": new(cluster.Hadoop).Superuser()},
		Scheduler: map[string]string{ // the second queue is for bob alone
			"yarn.scheduler.capacity.root.acl_submit_applications":                              " ",
			"yarn.scheduler.capacity.root." + cluster.DefaultQueue + ".acl_submit_applications": "*",
			"yarn.scheduler.capacity.root." + cluster.SecondQueue + ".acl_submit_applications":  "bob",
		}}, every, every)
})

var started bool

// databases has the servers of the tests that need one.
var databases = cluster.Shared{Own: true}

// program is weft as the tests of this package call it.
var program rig.Program

func TestMain(m *testing.M) {
	code := m.Run()
	if hiveStarted {
		if h, err := sharedHive(); err == nil {
			if err := h.Close(); err != nil {
				fmt.Fprintln(os.Stderr, err)
				code = max(code, 1)
			}
		}
	}
	if started {
		if h, err := shared(); err == nil {
			if err := h.Close(); err != nil {
				fmt.Fprintln(os.Stderr, err)
				code = max(code, 1)
			}
		}
	}
	if err := errors.Join(closeFurther(), databases.Close(), program.Close()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = max(code, 1)
	}
	os.Exit(code)
}

func hadoop(t testing.TB) *cluster.SecureHadoop {
	t.Helper()
	h, err := shared()
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// site reads the site files of the cluster, with other values for some keys.
func site(t testing.TB, pairs ...string) *hadoopconf.Conf {
	t.Helper()
	return siteOf(t, hadoop(t), pairs...)
}

func siteOf(t testing.TB, h *cluster.SecureHadoop, pairs ...string) *hadoopconf.Conf {
	t.Helper()
	conf, err := hadoopconf.Load(h.ConfDir(), os.LookupEnv)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(pairs); i += 2 {
		conf.Set(pairs[i], pairs[i+1], "the test")
	}
	return conf
}

// environment is one in which only the given variables are set, beside the krb5.conf of the KDC.
func environment(t testing.TB, pairs ...string) hadoopconf.LookupEnv {
	t.Helper()
	values := map[string]string{"KRB5_CONFIG": hadoop(t).KDC.Conf, "KRB5CCNAME": "FILE:" + t.TempDir() + "/none"}
	for i := 0; i < len(pairs); i += 2 {
		values[pairs[i]] = pairs[i+1]
	}
	return func(name string) (string, bool) { v, ok := values[name]; return v, ok }
}

// byKeytab logs in a user by the keytab of the users.
func byKeytab(t testing.TB, user string) *login.Source {
	t.Helper()
	return keytabOf(hadoop(t), user)
}

func keytabOf(h *cluster.SecureHadoop, user string) *login.Source {
	return login.NewSource(login.Options{Principal: user, Keytab: h.Keytab,
		Env: func(name string) (string, bool) { return h.KDC.Conf, name == "KRB5_CONFIG" }})
}
