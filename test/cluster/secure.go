package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// SecureHadoop is a Hadoop with Kerberos, and its KDC. WebHDFS has no authentication, so that tests can prepare folders
// as usual.
type SecureHadoop struct {
	*Hadoop
	KDC *KDC
	// Keytab holds the keys of the users alice, bob and dora, and that of the superuser.
	Keytab string
	// KMS is nil without HadoopOptions.KMS.
	KMS *KMS

	kit kit
}

//go:embed SecureIOUtils.java
var secureIOUtils string

// StartSecureHadoop starts a KDC and a Hadoop with security. rpc is hadoop.rpc.protection, data is
// dfs.data.transfer.protection: authentication, integrity or privacy.
func StartSecureHadoop(ctx context.Context, opts HadoopOptions, rpc, data string) (*SecureHadoop, error) {
	opts, err := opts.withDefaults()
	if err != nil {
		return nil, err
	}
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	kit, err := kitFor(ctx, cache, opts)
	if err != nil {
		return nil, fmt.Errorf("start secure hadoop: %w", err)
	}
	if kit.nodeFirst, err = kit.jvm.cachedClass(ctx, cache, kit.classPath, "SecureIOUtils", secureIOUtils); err != nil {
		return nil, fmt.Errorf("start secure hadoop: %w", err)
	}
	kdc := opts.KDC
	if kdc == nil {
		if kdc, err = StartKDC(ctx); err != nil {
			return nil, err
		}
	}
	s := &SecureHadoop{KDC: kdc}
	if err := s.bringUp(ctx, opts, kit, rpc, data); err != nil {
		return nil, fmt.Errorf("start secure hadoop: %w", errors.Join(err, kdc.Close()))
	}
	return s, nil
}

// compile compiles one source file into dir.
func (j jvm) compile(ctx context.Context, dir, classPath, name, text string) error {
	source := filepath.Join(dir, name)
	if err := os.WriteFile(source, []byte(text), 0o644); err != nil {
		return err
	}
	compiler := []string{j.java, "-XX:TieredStopAtLevel=1", "-m", "jdk.compiler/com.sun.tools.javac.Main"}
	if j.release == 8 {
		compiler = []string{filepath.Join(j.home, "bin", "javac"), "-J-XX:TieredStopAtLevel=1"}
	}
	_, err := commandOutput(ctx, dir, os.Environ(), append(compiler, "-proc:none", "-cp", classPath, "-d", dir, source)...)
	return err
}

func (s *SecureHadoop) bringUp(ctx context.Context, opts HadoopOptions, kit kit, rpc, data string) error {
	services, err := s.KDC.Keytab(ctx, "services", "nn/localhost", "dn/localhost", "rm/localhost", "nm/localhost", "HTTP/localhost")
	if err != nil {
		return err
	}
	if s.Keytab, err = s.KDC.Keytab(ctx, "users", "alice", "bob", "dora", new(Hadoop).Superuser()); err != nil {
		return err
	}
	secret := s.KDC.box.path("http-secret")
	if err := os.WriteFile(secret, []byte("signs cookies of web pages"), 0o600); err != nil {
		return err
	}
	opts.CoreSite = withOverrides(secureCore(rpc, secret), opts.CoreSite)
	opts.HDFSSite = withOverrides(secureHDFS(services, data), opts.HDFSSite)
	if opts.Version == Hadoop2 {
		opts.HDFSSite["dfs.web.authentication.filter"] = "WebWithoutLogin"
	}
	opts.YarnSite = withOverrides(secureYARN(services), opts.YarnSite)
	opts.Scheduler = withOverrides(map[string]string{"yarn.scheduler.capacity.root.acl_administer_queue": new(Hadoop).Superuser()}, opts.Scheduler)
	if opts.auth, err = s.superuser(services); err != nil {
		return err
	}
	kit.flags = append(kit.flags, "-Djava.security.krb5.conf="+s.KDC.Conf)
	if opts.KMS {
		if s.KMS, err = startKMS(ctx, s.KDC.box, kit, services, opts.CoreSite, opts.KMSSite); err != nil {
			return err
		}
		opts.CoreSite["hadoop.security.key.provider.path"] = s.KMS.URI
		kit.flags = append(kit.flags, s.KMS.trustFlag())
	}
	s.kit = kit
	if s.Hadoop, err = startHadoop(ctx, opts, kit); err != nil {
		return err
	}
	if err := s.prepareClients(ctx); err != nil {
		return errors.Join(err, s.Hadoop.Close())
	}
	return nil
}

// prepareClients gives clients the ticket of the superuser, and the certificate of the KMS.
func (s *SecureHadoop) prepareClients(ctx context.Context) error {
	ticket, err := s.KDC.Ticket(ctx, s.Superuser(), s.Keytab, 0)
	if err != nil {
		return err
	}
	s.clientEnv = []string{"KRB5_CONFIG=" + s.KDC.Conf, "KRB5CCNAME=FILE:" + ticket}
	if s.KMS == nil {
		return nil
	}
	trust := props{"ssl.client.truststore.location": s.KMS.Truststore, "ssl.client.truststore.password": keystorePassword}
	return errors.Join(writeSites(s.ConfDir(), map[string]props{"ssl-client.xml": trust}), s.KMS.await(ctx))
}

// superuser logs in with the NameNode's principal. It trusts every server, because all are test servers.
func (s *SecureHadoop) superuser(keytab string) (login.Auth, error) {
	who, err := krb.New(krb.Options{Principal: "nn/localhost", Keytab: keytab,
		Env: func(name string) (string, bool) { return s.KDC.Conf, name == "KRB5_CONFIG" }})
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, _ string) ([]sasl.Mechanism, error) {
		return []sasl.Mechanism{sasl.NewKerberos(sasl.KerberosOptions{
			Ticket: func(service string) (*krb.Ticket, error) { return who.Ticket(ctx, service) },
			Expect: func(string) error { return nil },
			QOPs:   []sasl.QOP{sasl.QOPAuth, sasl.QOPInt, sasl.QOPConf},
		})}, nil
	}, nil
}

// Close ends Hadoop and KDC.
func (s *SecureHadoop) Close() error { return errors.Join(s.Hadoop.Close(), s.KDC.Close()) }

func withOverrides(base, more map[string]string) map[string]string {
	maps.Copy(base, more)
	return base
}

// secureCore lets alice impersonate bob, and Hive and Oozie everybody. It maps all daemons and anonymous web requests
// to the OS user that runs the daemons. It maps erin of PartnerRealm to the user erin-partner.
func secureCore(rpc, secret string) map[string]string {
	superuser := new(Hadoop).Superuser()
	daemons := "RULE:[2:$1@$0]([ndr][nm]@" + Realm + "|hive@" + Realm + "|oozie@" + Realm + ")s/.*/" + superuser + "/"
	const partners = "RULE:[1:$1@$0](.*@" + PartnerRealm + ")s/@.*/-partner/L"
	return map[string]string{
		"hadoop.security.authentication":                      "kerberos",
		"hadoop.security.authorization":                       "true",
		"hadoop.rpc.protection":                               rpc,
		"hadoop.security.auth_to_local":                       daemons + " " + partners + " DEFAULT",
		"hadoop.user.group.static.mapping.overrides":          superuser + "=supergroup;alice=users;bob=users;dora=operators",
		"hadoop.proxyuser.alice.hosts":                        "*",
		"hadoop.proxyuser.alice.users":                        "bob",
		"hadoop.proxyuser." + superuser + ".hosts":            "*",
		"hadoop.proxyuser." + superuser + ".groups":           "*",
		"hadoop.http.staticuser.user":                         superuser,
		"hadoop.http.authentication.signature.secret.file":    secret,
		"hadoop.http.authentication.simple.anonymous.allowed": "true",
	}
}

func secureHDFS(keytab, data string) map[string]string {
	const web = "HTTP/localhost@" + Realm
	return map[string]string{
		"dfs.block.access.token.enable":                   "true",
		"dfs.namenode.kerberos.principal":                 "nn/localhost@" + Realm,
		"dfs.namenode.keytab.file":                        keytab,
		"dfs.datanode.kerberos.principal":                 "dn/localhost@" + Realm,
		"dfs.datanode.keytab.file":                        keytab,
		"dfs.web.authentication.kerberos.principal":       web,
		"dfs.web.authentication.kerberos.keytab":          keytab,
		"dfs.namenode.kerberos.internal.spnego.principal": web,
		"dfs.data.transfer.protection":                    data,
		"ignore.secure.ports.for.testing":                 "true",
	}
}

// secureYARN turns on the ACLs that decide who may see and kill an application. The queues need an explicit
// administrator for that, because by default every user is one.
func secureYARN(keytab string) map[string]string {
	const web = "HTTP/localhost@" + Realm
	return map[string]string{
		"yarn.acl.enable":                                "true",
		"yarn.admin.acl":                                 new(Hadoop).Superuser(),
		"yarn.resourcemanager.principal":                 "rm/localhost@" + Realm,
		"yarn.resourcemanager.keytab":                    keytab,
		"yarn.resourcemanager.webapp.spnego-principal":   web,
		"yarn.resourcemanager.webapp.spnego-keytab-file": keytab,
		"yarn.nodemanager.principal":                     "nm/localhost@" + Realm,
		"yarn.nodemanager.keytab":                        keytab,
		"yarn.nodemanager.webapp.spnego-principal":       web,
		"yarn.nodemanager.webapp.spnego-keytab-file":     keytab,
	}
}
