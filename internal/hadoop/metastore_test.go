package hadoop

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// renewer renews for a day, but refuses the first tries.
type renewer struct {
	metastoreTokens
	refuses int
	began   time.Time
	at      []time.Duration
}

func (r *renewer) Renew(context.Context, token.Token) (time.Time, error) {
	r.at = append(r.at, time.Since(r.began))
	if len(r.at) <= r.refuses {
		return time.Time{}, errors.New("not now")
	}
	return time.Now().Add(24 * time.Hour), nil
}

func TestRenewOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 40*time.Hour)
		defer cancel()
		r := &renewer{refuses: 2, began: time.Now()}
		k := &Keeper{tokens: &token.Credentials{}, log: slog.New(slog.DiscardHandler),
			current: func(login.Issuer) (token.Token, error) { return token.Token{}, nil }}
		k.add(ctx, []login.Issuer{r})
		k.Run(ctx)
		want := []time.Duration{0, time.Second, 3 * time.Second, 3*time.Second + 18*time.Hour, 3*time.Second + 36*time.Hour}
		if diff := cmp.Diff(want, r.at); diff != "" {
			t.Errorf("renewed at (-want +got):\n%s", diff)
		}
	})
}

// Only what clients need leaves hive-site.xml, by either name. Hadoop's files win.
func TestSettingsOfHive(t *testing.T) {
	dir := t.TempDir()
	text := `<configuration>
	<property><name>metastore.thrift.uris</name><value>thrift://hms1:9083</value></property>
	<property><name>hive.metastore.sasl.enabled</name><value>true</value></property>
	<property><name>hive.metastore.kerberos.principal</name><value>hive/_HOST@A</value></property>
	<property><name>hive.metastore.client.socket.timeout</name><value>1800</value></property>
	<property><name>metastore.client.connect.retry.delay</name><value>5s</value></property>
	<property><name>hive.metastore.connect.retries</name><value>24</value></property>
	<property><name>javax.jdo.option.ConnectionPassword</name><value>tiger-7</value></property></configuration>`
	if err := os.WriteFile(filepath.Join(dir, "hive-site.xml"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	conf := hadoopconf.New(nil)
	conf.Set("hive.metastore.kerberos.principal", "hive/_HOST@B", "core-site.xml")
	if err := addHive(conf, func(name string) (string, bool) { return dir, name == "HIVE_CONF_DIR" }); err != nil {
		t.Fatal(err)
	}
	document, err := conf.Document(func(string) bool { return false })
	if err != nil || strings.Contains(string(document), "tiger") {
		t.Errorf("%s, %v", document, err)
	}
	o, secured, err := metastoreOf(conf, "")
	if diff := cmp.Diff([]string{"hms1:9083"}, o.URIs); diff != "" || o.TLS != nil || !secured || err != nil {
		t.Errorf("addresses %v, secured %t, %v", o.URIs, secured, err)
	}
	if o.CallTimeout != 30*time.Minute || o.RetryDelay != 5*time.Second || o.Retries != 23 {
		t.Errorf("a call may take %s, and has %d retries after %s", o.CallTimeout, o.Retries, o.RetryDelay)
	}
	if got := conf.String("hive.metastore.kerberos.principal", ""); got != "hive/_HOST@B" {
		t.Errorf("principal %s", got)
	}
	conf.Set(metastoreTLS, "true", "hive-site.xml")
	if o, _, err := metastoreOf(conf, ""); err != nil || o.TLS == nil {
		t.Errorf("a metastore with TLS: %v", err)
	}
}
