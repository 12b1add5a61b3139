package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

//go:embed HiveLogins.java
var hiveLoginsSource string

// The only user of the directory, and the password of that user and of the truststores.
const (
	LDAPUser     = "lena"
	HivePassword = "s3cret-of-hive"
)

// hiveLoginServers are the name and the settings of each HiveServer2 of HiveLogins; a key that begins with a dot follows
// "hive.server2". Each has its own delegation tokens. The last one is Hive.ServerAddr.
var hiveLoginServers = [][2]string{
	{"auth", ".authentication=KERBEROS"},
	{"auth-int", ".authentication=KERBEROS;.thrift.sasl.qop=auth-int;.zookeeper.namespace=hiveserver2"},
	{"auth-conf", ".authentication=KERBEROS;.thrift.sasl.qop=auth-conf;.zookeeper.namespace=hiveserver2;.enable.doAs=true"},
	{"spnego-tls", ".authentication=KERBEROS;.transport.mode=http;.thrift.http.path=gate/hive;.use.SSL=true;.zookeeper.namespace=web"},
	{"ldap-tls", ".authentication=LDAP;.use.SSL=true;.zookeeper.namespace=ldap"},
	{"ldap-http", ".authentication=LDAP;.transport.mode=http;.xsrf.filter.enabled=true"},
	{"plain", ".authentication=NONE"},
	{"nosasl", ".authentication=NOSASL"},
}

// HiveLogins is a Hive 4 with one HiveServer2 for each transport and login. Its metastore requires Kerberos and TLS.
type HiveLogins struct {
	*Hive
	// Servers has host:port of each HiveServer2 by its name in hiveLoginServers.
	Servers map[string]string
	// ZooKeeper is host:port of the ZooKeeper in which the servers with a namespace announce themselves.
	ZooKeeper string
}

// StartHiveLogins starts the servers. hadoop holds the tables; with nil they are on the local file system.
func StartHiveLogins(ctx context.Context, kdc *KDC, hadoop *SecureHadoop) (*HiveLogins, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	kit, err := prepareHiveLogins(ctx, cache)
	if err != nil {
		return nil, fmt.Errorf("start hive: %w", err)
	}
	box, err := newSandbox("hive")
	if err != nil {
		return nil, fmt.Errorf("start hive: %w", err)
	}
	h := &HiveLogins{Hive: &Hive{box: box, Version: Hive4, ConfDir: box.path("conf")}, Servers: map[string]string{}}
	if err := h.bringUp(ctx, kit, kdc, hadoop); err != nil {
		return nil, fmt.Errorf("start hive: %w", errors.Join(err, h.Close()))
	}
	return h, nil
}

// Truststore returns a file with the authority of the servers' certificates. kind is jks, pkcs12 or pem.
func (h *HiveLogins) Truststore(kind string) string {
	if kind == "pem" {
		return h.box.path("ca.pem")
	}
	return h.box.path("trust." + kind)
}

// prepareHiveLogins adds the directory server and the launcher to the kit of Hive 4.
func prepareHiveLogins(ctx context.Context, cache string) (hiveKit, error) {
	const directory, version = "unboundid-ldapsdk", "7.0.3"
	kit, err := prepareHive(ctx, cache, Hive4)
	if err != nil {
		return kit, err
	}
	kit.archive.dropLists()
	kit.archive = classArchive{} // it does not fit a class path that begins with another class
	jar := directory + "-" + version + ".jar"
	dir, err := cachedFolder(ctx, cache, "hivelogins-"+shortHash(hiveLoginsSource+jar+kit.classPath), 3*fetchLimit, func(ctx context.Context, dir string) error {
		err := runMaven(ctx, cache, kit.jvm, dir, "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy", "-DoutputDirectory="+dir,
			"-Dartifact=com.unboundid:"+directory+":"+version)
		if err != nil {
			return err
		}
		return kit.jvm.compile(ctx, dir, kit.classPath+":"+filepath.Join(dir, jar), "HiveLogins.java", hiveLoginsSource)
	})
	if err != nil {
		return kit, err
	}
	first, err := kit.jvm.cachedClass(ctx, cache, kit.classPath, "SecureIOUtils", secureIOUtils) // for statements with a shuffle
	kit.classPath = first + ":" + kit.classPath + ":" + dir + ":" + filepath.Join(dir, jar)
	return kit, err
}

func (h *HiveLogins) bringUp(ctx context.Context, kit hiveKit, kdc *KDC, hadoop *SecureHadoop) (err error) {
	ports := make([]int, 3+len(hiveLoginServers))
	for i := range ports {
		if ports[i], err = h.box.ports.take(); err != nil {
			return err
		}
	}
	lay := hiveLayout{dir: h.box.dir, db: h.box.path("db"), metastore: ports[0], server: ports[len(ports)-1]}
	if hadoop != nil {
		err = lay.secure(ctx, hadoop)
	} else {
		lay.defaultFS, lay.warehouse = "file:///", "file://"+h.box.path("warehouse")
		lay.hadoop = props(secureCore("authentication", "")).with(props{"yarn.resourcemanager.principal": HivePrincipal})
		err = lay.logIn(ctx, kdc)
	}
	if err != nil {
		return err
	}
	h.MetastoreAddr, h.ZooKeeper, h.ServerAddr = "127.0.0.1:"+strconv.Itoa(ports[0]), "127.0.0.1:"+strconv.Itoa(ports[1]), "127.0.0.1:"+strconv.Itoa(lay.server)
	keystore := h.box.path("server.pkcs12")
	lay.login = lay.login.with(props{
		"hive.metastore.use.SSL": "true", "hive.metastore.keystore.path": keystore, "hive.metastore.keystore.password": HivePassword,
		"hive.metastore.truststore.path": h.Truststore("pkcs12"), "hive.metastore.truststore.password": HivePassword,
		"hive.server2.keystore.path": keystore, "hive.server2.keystore.password": HivePassword,
		"hive.server2.authentication.ldap.url": "ldap://127.0.0.1:" + strconv.Itoa(ports[2]), "hive.server2.authentication.ldap.baseDN": "dc=test",
		"hive.zookeeper.quorum": h.ZooKeeper, "hive.zookeeper.kerberos.enabled": "false",
	})
	if err := errors.Join(lay.write(), copyTree(kit.db, lay.db), writeCertificates(h.box.dir)); err != nil {
		return err
	}
	args := []string{h.box.dir, HivePassword, strconv.Itoa(ports[0]), strconv.Itoa(ports[1]), strconv.Itoa(ports[2])}
	for i, server := range hiveLoginServers {
		port := ports[3+i]
		h.Servers[server[0]] = "localhost:" + strconv.Itoa(port)
		settings := fmt.Sprintf(";%s;.thrift.port=%d;.thrift.http.port=%d;.support.dynamic.service.discovery=%t", server[1], port, port, strings.Contains(server[1], "namespace"))
		args = append(args, strings.ReplaceAll(settings, ";.", ";hive.server2.")[1:])
	}
	kit.flags = append(kit.flags, "-Djava.security.krb5.conf="+kdc.Conf, "-Dzookeeper.sasl.client=false", "-Dzookeeper.forceSync=no")
	h.proc = h.box.newProcess("hive", kit.argv(h.box.dir, "HiveLogins", args...), kit.env(h.box.dir))
	return h.Start(ctx)
}
