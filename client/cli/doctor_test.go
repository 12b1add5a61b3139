package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
)

// test/clusters/mainjob runs weft doctor on real clusters.
func TestDoctorWithoutCluster(t *testing.T) {
	dir := t.TempDir()
	doctor := func() ran {
		return weft(t, []string{"HADOOP_CONF_DIR=" + dir, "KRB5_CONFIG=" + dir + "/krb5.conf", "KRB5CCNAME=" + dir + "/tickets"}, "doctor")
	}
	doctor().want(t, errcode.ExitUsage, "OK    weft", "FAIL  hadoop", "HADOOP_CONF_DIR")
	write(t, filepath.Join(dir, "core-site.xml"), "<configuration><property>")
	doctor().want(t, errcode.ExitUsage, "FAIL  hadoop", "core-site.xml")
	write(t, filepath.Join(dir, "core-site.xml"), "<configuration><property><name>hadoop.security.authentication</name><value>kerberos</value></property></configuration>")
	write(t, filepath.Join(dir, "krb5.conf"), "[libdefaults]\n default_realm = EXAMPLE.COM\n dns_lookup_kdc = false\n")
	doctor().want(t, errcode.ExitDenied, "OK    hadoop", "FAIL  login", "kinit")
}

// Each wrong key counts towards locking the account, so the later checks must not run.
func TestDoctorStopsAtAnOutdatedKeytab(t *testing.T) {
	testenv.Need(t, "Kerberos")
	kdc, err := cluster.StartKDC(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer kdc.Close()
	outdated, err := kdc.Keytab(t.Context(), "old", "etl")
	if err == nil {
		_, err = kdc.Keytab(t.Context(), "new", "etl")
	}
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, filepath.Join(dir, "core-site.xml"), "<configuration><property><name>hadoop.security.authentication</name><value>kerberos</value></property></configuration>")
	got := weft(t, []string{"HADOOP_CONF_DIR=" + dir, "KRB5_CONFIG=" + kdc.Conf}, "doctor", "--principal", "etl", "--keytab", outdated)
	got.want(t, errcode.ExitDenied, "FAIL  login", "refuses the key")
	if strings.Count(got.stdout, "FAIL") != 1 {
		t.Errorf("other checks have run:\n%s", got.stdout)
	}
}
