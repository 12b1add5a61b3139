package cli

import (
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/internal/engine/errcode"
)

// test/mainjob runs weft doctor on real clusters.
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
