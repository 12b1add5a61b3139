package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

const (
	// Realm is the realm of StartKDC.
	Realm = "TEST.LOCAL"
	// PartnerRealm is the realm of KDC.StartPartner.
	PartnerRealm = "PARTNER.LOCAL"
)

var (
	krb5kdc = tool{"krb5kdc", "krb5-kdc"}
	kdbUtil = tool{"kdb5_util", "krb5-kdc"}
	kadmin  = tool{"kadmin.local", "krb5-admin-server"}
	kinit   = tool{"kinit", "krb5-user"}
	// faketime is a library that shifts the clock of the process that loads it.
	faketime = tool{"/usr/lib/*/faketime/libfaketime.so.1", "libfaketime"}
)

// KDC is a private Kerberos server on loopback: MIT's, or that of StartActiveDirectory. It needs neither root nor
// /etc/krb5.conf.
type KDC struct {
	// Conf is the krb5.conf of its clients, for KRB5_CONFIG and java.security.krb5.conf.
	Conf string

	opts    KDCOptions
	box     *sandbox
	server  *process
	addr    string
	isSamba bool
}

// KDCOptions configures StartKDCWith.
type KDCOptions struct {
	// Realm defaults to the constant Realm. It is also the default realm of Conf.
	Realm string
	// Enctypes are the only encryption types of the KDC and of Conf, separated by spaces. The default is AES with SHA-1.
	Enctypes string
	// Preauth makes new principals prove their key before they get a ticket.
	Preauth bool
	// UDPOnly leaves out TCP.
	UDPOnly bool

	defaultRealm string
	moreConf     string // continues the section "realms" of Conf
}

// krb5Conf is for clients and for the KDC's own tools. No name is looked up in DNS. Java needs allow_weak_crypto for RC4.
const krb5Conf = `[libdefaults]
  default_realm = {default}
  dns_lookup_kdc = false
  dns_lookup_realm = false
  dns_canonicalize_hostname = false
  rdns = false
  udp_preference_limit = 1
  ticket_lifetime = 24h
  renew_lifetime = 7d
  forwardable = true
  allow_weak_crypto = true
  permitted_enctypes = {enctypes}
[realms]
  {realm} = {
    kdc = {address}
  }
{more}`

const kdcConf = `[libdefaults]
  allow_rc4 = true
  allow_des3 = true
[kdcdefaults]
  kdc_listen = {address}
  kdc_tcp_listen = "{tcp}"
[realms]
  {realm} = {
    database_name = {dir}/principal
    key_stash_file = {dir}/stash
    acl_file = {dir}/kadm5.acl
    max_life = 24h
    max_renewable_life = 7d
    supported_enctypes = {enctypes}
    default_principal_flags = {preauth}
  }
[logging]
  kdc = FILE:{dir}/log/kdc-requests.log
`

// StartKDC starts a KDC without principals. The caller must call Close.
func StartKDC(ctx context.Context) (*KDC, error) {
	return StartKDCWith(ctx, KDCOptions{moreConf: "[domain_realm]\n  localhost = " + Realm + "\n"})
}

// StartPartner starts a KDC of PartnerRealm, whose users may use the services of k. Its Conf names both realms, with Realm as the
// default, and does not say to which of them a host belongs. The caller must call Close.
func (k *KDC) StartPartner(ctx context.Context) (*KDC, error) {
	partner, err := StartKDCWith(ctx, KDCOptions{Realm: PartnerRealm, defaultRealm: Realm, moreConf: "  " + Realm + " = {\n    kdc = " + k.addr + "\n  }\n"})
	if err != nil {
		return nil, err
	}
	if err := k.Trust(ctx, partner); err != nil {
		return nil, errors.Join(err, partner.Close())
	}
	return partner, nil
}

// Trust lets the users of another KDC use the services of k.
func (k *KDC) Trust(ctx context.Context, other *KDC) error {
	trust := "addprinc -pw trust -requires_preauth krbtgt/" + k.opts.Realm + "@" + other.opts.Realm
	return errors.Join(k.Admin(ctx, trust), other.Admin(ctx, trust))
}

// StartKDCWith starts a KDC without principals. The caller must call Close.
func StartKDCWith(ctx context.Context, opts KDCOptions) (*KDC, error) {
	return startKDC(ctx, opts, (*KDC).createMIT)
}

// startKDC starts a KDC. create makes its database and returns its command line.
func startKDC(ctx context.Context, opts KDCOptions, create func(*KDC, context.Context) ([]string, error)) (*KDC, error) {
	if err := installKDC(ctx); err != nil {
		return nil, fmt.Errorf("start kdc: %w", err)
	}
	box, err := newSandbox("kdc")
	if err != nil {
		return nil, fmt.Errorf("start kdc: %w", err)
	}
	setDefault(&opts.Realm, Realm)
	setDefault(&opts.defaultRealm, opts.Realm)
	setDefault(&opts.Enctypes, "aes256-cts-hmac-sha1-96 aes128-cts-hmac-sha1-96")
	k := &KDC{Conf: box.path("krb5.conf"), box: box, opts: opts}
	if err := k.bringUp(ctx, create); err != nil {
		return nil, fmt.Errorf("start kdc: %w", errors.Join(err, k.Close()))
	}
	return k, nil
}

func installKDC(ctx context.Context) error {
	cache, err := testenv.CacheDir()
	if err != nil {
		return err
	}
	return install(ctx, cache, krb5kdc, kdbUtil, kadmin, kinit, faketime)
}

func (k *KDC) bringUp(ctx context.Context, create func(*KDC, context.Context) ([]string, error)) error {
	port, err := k.box.ports.take()
	if err != nil {
		return err
	}
	k.addr = fmt.Sprintf("127.0.0.1:%d", port)
	if err := errors.Join(k.box.mkdirs("log"), k.writeConf("krb5.conf", krb5Conf)); err != nil {
		return err
	}
	argv, err := create(k, ctx)
	if err != nil {
		return err
	}
	k.server = k.box.newProcess(filepath.Base(argv[0]), argv, k.env())
	return k.Start(ctx)
}

func (k *KDC) createMIT(ctx context.Context) ([]string, error) {
	if err := k.writeConf("kdc.conf", kdcConf); err != nil {
		return nil, err
	}
	_, err := commandOutput(ctx, k.box.dir, k.env(), kdbUtil.find(), "create", "-s", "-r", k.opts.Realm, "-P", "master")
	return []string{krb5kdc.find(), "-n", "-r", k.opts.Realm, "-P", k.box.path("kdc.pid")}, err
}

// writeConf fills in a template and writes it into the work folder.
func (k *KDC) writeConf(name, template string) error {
	tcp, preauth := k.addr, "-preauth"
	if k.opts.UDPOnly {
		tcp = ""
	}
	if k.opts.Preauth {
		preauth = "+preauth"
	}
	_, port, _ := strings.Cut(k.addr, ":")
	text := strings.NewReplacer("{dir}", k.box.dir, "{address}", k.addr, "{port}", port, "{tcp}", tcp, "{realm}", k.opts.Realm, "{default}", k.opts.defaultRealm,
		"{enctypes}", k.opts.Enctypes, "{preauth}", preauth, "{more}", k.opts.moreConf).Replace(template)
	return os.WriteFile(k.box.path(name), []byte(text), 0o644)
}

// Addr returns the IP address and port of the KDC.
func (k *KDC) Addr() string { return k.addr }

func (k *KDC) env() []string {
	return []string{"PATH=" + os.Getenv("PATH"), "KRB5_CONFIG=" + k.Conf, "KRB5_KDC_PROFILE=" + k.box.path("kdc.conf")}
}

// Start starts the KDC again after Stop, at the same address.
func (k *KDC) Start(ctx context.Context) error {
	if err := errors.Join(os.RemoveAll(k.box.path("log", "kdc-requests.log")), k.server.start()); err != nil {
		return err
	}
	return Await(ctx, readyLimit, "kdc", func(ctx context.Context) error {
		if err := k.server.alive(); err != nil {
			return err
		}
		if k.opts.UDPOnly {
			return k.hasLogged("commencing operation")
		}
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", k.addr)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}

func (k *KDC) hasLogged(text string) error {
	log, err := os.ReadFile(k.box.path("log", "kdc-requests.log"))
	if err == nil && !strings.Contains(string(log), text) {
		return fmt.Errorf("the log does not say %q", text)
	}
	return err
}

// Stop ends the KDC. Its principals stay.
func (k *KDC) Stop() error { return k.server.kill() }

// SetClock restarts the KDC with a clock offset. 0 restores the correct time.
func (k *KDC) SetClock(ctx context.Context, off time.Duration) error {
	if err := k.Stop(); err != nil {
		return err
	}
	k.server.env = k.box.markedEnv(k.env())
	if off != 0 {
		k.server.env = append(k.server.env, "LD_PRELOAD="+faketime.find(), fmt.Sprintf("FAKETIME=%+ds", int(off.Seconds())), "FAKETIME_DONT_FAKE_MONOTONIC=1")
	}
	return k.Start(ctx)
}

// Keytab makes principals with new random keys and returns a file that holds the keys of all of them. A principal that
// exists gets a new key, so that its older keytabs become useless.
func (k *KDC) Keytab(ctx context.Context, name string, principals ...string) (string, error) {
	file := k.box.path(name + ".keytab")
	if err := os.Remove(file); err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	add := k.addPrincipals
	if k.isSamba {
		add = k.addAccounts
	}
	if err := add(ctx, file, principals); err != nil {
		return "", fmt.Errorf("make keytab of %s: %w", strings.Join(principals, ", "), err)
	}
	if _, err := os.Stat(file); err != nil {
		return "", fmt.Errorf("make keytab of %s: %w", strings.Join(principals, ", "), err)
	}
	return file, nil
}

func (k *KDC) addPrincipals(ctx context.Context, keytab string, principals []string) error {
	var commands []string
	for _, p := range principals {
		commands = append(commands, "addprinc -randkey "+p, "ktadd -k "+keytab+" "+p)
	}
	return k.Admin(ctx, commands...)
}

// AddPasswordKeys adds the keys of a password to a keytab, as users do with ktutil. The KDC is not asked, so version may
// differ from its own.
func (k *KDC) AddPasswordKeys(ctx context.Context, keytab, principal, password string, version int) error {
	var commands []string
	for enctype := range strings.FieldsSeq(k.opts.Enctypes) {
		commands = append(commands, fmt.Sprintf("addent -password -p %s -k %d -e %s", principal, version, enctype), password)
	}
	return k.runScript(ctx, append(commands, "wkt "+keytab), "ktutil")
}

// Remove deletes a principal.
func (k *KDC) Remove(ctx context.Context, principal string) error {
	return k.Admin(ctx, "delprinc -force "+principal)
}

// Admin runs commands of kadmin, one after the other in one process.
func (k *KDC) Admin(ctx context.Context, commands ...string) error {
	return k.runScript(ctx, commands, kadmin.find(), "-r", k.opts.Realm)
}

// runScript runs a program with lines on its standard input.
func (k *KDC) runScript(ctx context.Context, commands []string, argv ...string) error {
	script := k.box.path("commands")
	if err := os.WriteFile(script, []byte(strings.Join(commands, "\n")+"\n"), 0o600); err != nil {
		return err
	}
	_, err := commandOutput(ctx, k.box.dir, k.env(), append([]string{"/bin/sh", "-c", `exec "$@" < "$0"`, script}, argv...)...)
	return err
}

// Ticket logs a principal in by its keytab, as a user does with kinit, and returns the file of the ticket cache. life bounds
// the ticket; 0 means a day.
func (k *KDC) Ticket(ctx context.Context, principal, keytab string, life time.Duration) (string, error) {
	file := filepath.Join(k.box.dir, "cache-"+strings.ReplaceAll(principal, "/", "-"))
	argv := []string{kinit.find(), "-k", "-t", keytab, "-c", file}
	if life > 0 {
		argv = append(argv, "-l", fmt.Sprintf("%ds", int(life.Seconds())))
	}
	if _, err := commandOutput(ctx, k.box.dir, k.env(), append(argv, principal)...); err != nil {
		return "", fmt.Errorf("get ticket of %s: %w", principal, err)
	}
	return file, nil
}

// KinitAndKvno logs in with a keytab and gets a ticket for a service, by the programs of MIT. env has KRB5_CONFIG
// and KRB5CCNAME.
func KinitAndKvno(ctx context.Context, env []string, principal, keytab, service string) error {
	name, host, _ := strings.Cut(service, "/")
	_, err := commandOutput(ctx, "/", env, kinit.find(), "-k", "-t", keytab, principal)
	if err == nil {
		_, err = commandOutput(ctx, "/", env, "kvno", "-S", name, host)
	}
	return err
}

// Close ends the KDC and removes its files.
func (k *KDC) Close() error {
	if err := k.box.close(); err != nil {
		return fmt.Errorf("close kdc: %w", err)
	}
	return nil
}
