package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

//go:embed kms.xml
var kmsPom string

// The keys of every KMS of this package.
const (
	// ZoneKey has 256 bits, and every user may use it.
	ZoneKey = "common"
	// BobsZoneKey has 128 bits, and only bob and the superuser may use it.
	BobsZoneKey = "bobs"
)

// keystorePassword protects the files of keytool, which requires at least six characters.
const keystorePassword = "weft-test"

// KMS is Hadoop's key management server. It requires TLS and Kerberos.
type KMS struct {
	// URI is the value of hadoop.security.key.provider.path.
	URI string
	// Truststore is a JKS file with the certificate of the server.
	Truststore string

	server *process
}

// prepareKMS returns a folder with the jars of the KMS, its keys, and its certificate.
func prepareKMS(ctx context.Context, cache string, k kit) (string, error) {
	return cachedFolder(ctx, cache, "kms-"+shortHash(kmsPom), 3*fetchLimit, func(ctx context.Context, dir string) error {
		if err := mavenJars(ctx, cache, k.jvm, kmsPom, dir); err != nil {
			return err
		}
		java := []string{k.jvm.java, "-XX:TieredStopAtLevel=1", "-cp", k.classPath}
		const keytool = "sun.security.tools.keytool.Main -alias kms -storetype JKS -storepass " + keystorePassword
		const keyShell = "org.apache.hadoop.crypto.key.KeyShell create "
		for _, args := range [][]string{
			strings.Fields(keytool + " -genkeypair -keystore server.jks -keyalg EC -dname CN=localhost -ext san=dns:localhost -startdate -1d -validity 3650 -keypass " + keystorePassword),
			strings.Fields(keytool + " -exportcert -keystore server.jks -file server.der"),
			strings.Fields(keytool + " -importcert -keystore trust.jks -file server.der -noprompt"),
			append(strings.Fields(keyShell+ZoneKey+" -size 256 -provider"), "jceks://file"+dir+"/keys/keys.jceks"),
			append(strings.Fields(keyShell+BobsZoneKey+" -size 128 -provider"), "jceks://file"+dir+"/keys/keys.jceks"),
		} {
			if _, err := commandOutput(ctx, dir, k.env(dir, ""), slices.Concat(java, args)...); err != nil {
				return err
			}
		}
		return nil
	})
}

// startKMS starts a KMS in the folder of the KDC, and does not wait for it. core is the core-site.xml of the cluster.
func startKMS(ctx context.Context, box *sandbox, k kit, keytab string, core, site props) (*KMS, error) {
	dir, err := prepareKMS(ctx, box.cache, k)
	if err != nil {
		return nil, err
	}
	port, err := box.ports.take()
	if err != nil {
		return nil, err
	}
	conf := box.path("conf", "kms")
	if err := errors.Join(box.mkdirs("tmp"), copyTree(filepath.Join(dir, "keys"), box.path("keys")), confDir{core: core, logLevel: "INFO"}.write(conf)); err != nil {
		return nil, err
	}
	superuser := new(Hadoop).Superuser()
	err = writeSites(conf, map[string]props{
		"kms-site.xml": props{
			"hadoop.kms.http.host":                          "127.0.0.1",
			"hadoop.kms.http.port":                          strconv.Itoa(port),
			"hadoop.kms.ssl.enabled":                        "true",
			"hadoop.http.idle_timeout.ms":                   "60000",
			"hadoop.kms.key.provider.uri":                   "jceks://file" + box.path("keys", "keys.jceks"),
			"hadoop.kms.authentication.type":                "kerberos",
			"hadoop.kms.authentication.kerberos.keytab":     keytab,
			"hadoop.kms.authentication.kerberos.principal":  "HTTP/localhost@" + Realm,
			"hadoop.kms.authentication.kerberos.name.rules": core["hadoop.security.auth_to_local"],
			"hadoop.kms.proxyuser.alice.hosts":              "*",
			"hadoop.kms.proxyuser.alice.users":              "bob",
			"hadoop.kms.proxyuser." + superuser + ".hosts":  "*",
			"hadoop.kms.proxyuser." + superuser + ".users":  "*",
		}.with(site),
		"kms-acls.xml":   {"key.acl." + ZoneKey + ".ALL": "*", "key.acl." + BobsZoneKey + ".ALL": "bob," + superuser},
		"ssl-server.xml": {"ssl.server.keystore.location": filepath.Join(dir, "server.jks"), "ssl.server.keystore.password": keystorePassword},
	})
	if err != nil {
		return nil, err
	}
	argv := slices.Concat(k.jvm.serverArgv(box.dir, 256), k.archive.flags("kms"), k.flags, []string{"-Dkms.config.dir=" + conf, "-Dlog4j.configuration=file:" + conf + "/log4j.properties",
		"-cp", k.classPath + ":" + dir + "/jars/*:" + conf, "org.apache.hadoop.crypto.key.kms.server.KMSWebServer"})
	m := &KMS{URI: "kms://https@" + addr(port) + "/kms", Truststore: filepath.Join(dir, "trust.jks"), server: box.newProcess("kms", argv, k.env(box.dir, "kms"))}
	return m, m.server.start()
}

// trustFlag makes a JVM trust the KMS.
func (m *KMS) trustFlag() string { return "-Djavax.net.ssl.trustStore=" + m.Truststore }

// await waits until the KMS serves. Its port is open long before that.
func (m *KMS) await(ctx context.Context) error {
	return Await(ctx, readyLimit, "kms", func(context.Context) error {
		if err := m.server.alive(); err != nil {
			return err
		}
		log, err := os.ReadFile(m.server.logPath)
		if err == nil && !strings.Contains(string(log), "Started ServerConnector") {
			err = errors.New("it is starting")
		}
		return err
	})
}

// Zone makes an empty folder that is an encryption zone. key is ZoneKey or BobsZoneKey.
func (s *SecureHadoop) Zone(ctx context.Context, dir, owner, key string) error {
	if err := s.Mkdir(ctx, dir, owner, "700"); err != nil {
		return err
	}
	if err := s.callNameNode(ctx, "createEncryptionZone", encodeStrings(dir, key)); err != nil {
		return fmt.Errorf("make encryption zone %s: %w", dir, err)
	}
	return nil
}
