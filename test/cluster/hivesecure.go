package cluster

import (
	"context"
	"os"
)

// HivePrincipal is the service principal of every secured Hive.
const HivePrincipal = "hive/localhost@" + Realm

// secure makes Hive a service of a secured Hadoop.
func (l *hiveLayout) secure(ctx context.Context, h *SecureHadoop) error {
	client := h.lay.confDirs()["client"]
	l.hadoop = client.core.with(client.hdfs, client.yarn)
	l.defaultFS = l.hadoop["fs.defaultFS"]
	l.warehouse = l.defaultFS + "/user/hive/warehouse"
	return l.logIn(ctx, h.KDC)
}

// logIn gives Hive its principal, and makes the metastore require Kerberos.
func (l *hiveLayout) logIn(ctx context.Context, kdc *KDC) error {
	keytab := kdc.box.path("hive.keytab")
	if _, err := os.Stat(keytab); err != nil { // a new key would lock out an earlier Hive
		if keytab, err = kdc.Keytab(ctx, "hive", "hive/localhost"); err != nil {
			return err
		}
	}
	l.login = props{
		"hive.metastore.sasl.enabled": "true", "metastore.sasl.enabled": "true",
		"hive.metastore.kerberos.principal": HivePrincipal, "metastore.kerberos.principal": HivePrincipal,
		"hive.metastore.kerberos.keytab.file": keytab, "metastore.kerberos.keytab.file": keytab,
		"hive.server2.authentication.kerberos.principal": HivePrincipal, "hive.server2.authentication.kerberos.keytab": keytab,
		"hive.cluster.delegation.token.store.class": "org.apache.hadoop.hive.metastore.security.MemoryTokenStore",
	}
	return nil
}
