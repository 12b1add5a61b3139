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

// KDC is a private MIT Kerberos server on loopback. It needs neither root nor /etc/krb5.conf.
type KDC struct {
	// Conf is the krb5.conf of its clients, for KRB5_CONFIG and java.security.krb5.conf.
	Conf string

	box    *sandbox
	server *process
	addr   string
	realm  string
}

// krb5Conf is for clients and for the KDC's own tools. No name is looked up in DNS.
const krb5Conf = `[libdefaults]
  default_realm = TEST.LOCAL
  dns_lookup_kdc = false
  dns_lookup_realm = false
  dns_canonicalize_hostname = false
  rdns = false
  udp_preference_limit = 1
  ticket_lifetime = 24h
  renew_lifetime = 7d
  forwardable = true
  permitted_enctypes = aes256-cts-hmac-sha1-96 aes128-cts-hmac-sha1-96
[realms]
  %[3]s = {
    kdc = %[2]s
  }
%[4]s`

const kdcConf = `[kdcdefaults]
  kdc_listen = %[2]s
  kdc_tcp_listen = %[2]s
[realms]
  %[3]s = {
    database_name = %[1]s/principal
    key_stash_file = %[1]s/stash
    acl_file = %[1]s/kadm5.acl
    max_life = 24h
    max_renewable_life = 7d
    supported_enctypes = aes256-cts-hmac-sha1-96:normal aes128-cts-hmac-sha1-96:normal
  }
[logging]
  kdc = FILE:%[1]s/log/kdc-requests.log
`

// StartKDC starts a KDC without principals. The caller must call Close.
func StartKDC(ctx context.Context) (*KDC, error) {
	return startKDC(ctx, Realm, "[domain_realm]\n  localhost = "+Realm+"\n")
}

// StartPartner starts a KDC of PartnerRealm, whose users may use the services of k. Its Conf names both realms, with Realm as the
// default, and does not say to which of them a host belongs. The caller must call Close.
func (k *KDC) StartPartner(ctx context.Context) (*KDC, error) {
	partner, err := startKDC(ctx, PartnerRealm, "  "+Realm+" = {\n    kdc = "+k.addr+"\n  }\n")
	if err != nil {
		return nil, err
	}
	const trust = "addprinc -pw trust krbtgt/" + Realm + "@" + PartnerRealm
	if err := errors.Join(k.admin(ctx, trust), partner.admin(ctx, trust)); err != nil {
		return nil, errors.Join(err, partner.Close())
	}
	return partner, nil
}

// startKDC starts the KDC of a realm. moreConf continues the section "realms" of its krb5.conf.
func startKDC(ctx context.Context, realm, moreConf string) (*KDC, error) {
	cache, err := cacheDir()
	if err != nil {
		return nil, err
	}
	if err := install(ctx, cache, krb5kdc, kdbUtil, kadmin, kinit, faketime); err != nil {
		return nil, fmt.Errorf("start kdc: %w", err)
	}
	box, err := newSandbox("kdc")
	if err != nil {
		return nil, fmt.Errorf("start kdc: %w", err)
	}
	k := &KDC{Conf: box.path("krb5.conf"), box: box, realm: realm}
	if err := k.bringUp(ctx, moreConf); err != nil {
		return nil, fmt.Errorf("start kdc: %w", errors.Join(err, k.Close()))
	}
	return k, nil
}

func (k *KDC) bringUp(ctx context.Context, moreConf string) error {
	port, err := k.box.ports.take()
	if err != nil {
		return err
	}
	k.addr = fmt.Sprintf("127.0.0.1:%d", port)
	if err := k.box.mkdirs("log"); err != nil {
		return err
	}
	for name, text := range map[string]string{"krb5.conf": krb5Conf, "kdc.conf": kdcConf} {
		if err := os.WriteFile(k.box.path(name), fmt.Appendf(nil, text, k.box.dir, k.addr, k.realm, moreConf), 0o644); err != nil {
			return err
		}
	}
	if _, err := commandOutput(ctx, k.box.dir, k.env(), kdbUtil.find(), "create", "-s", "-r", k.realm, "-P", "master"); err != nil {
		return err
	}
	k.server = k.box.newProcess("krb5kdc", []string{krb5kdc.find(), "-n", "-r", k.realm, "-P", k.box.path("kdc.pid")}, k.env())
	return k.Start(ctx)
}

func (k *KDC) env() []string {
	return []string{"PATH=" + os.Getenv("PATH"), "KRB5_CONFIG=" + k.Conf, "KRB5_KDC_PROFILE=" + k.box.path("kdc.conf")}
}

// Start starts the KDC again after Stop, at the same address.
func (k *KDC) Start(ctx context.Context) error {
	if err := k.server.start(); err != nil {
		return err
	}
	return Await(ctx, readyLimit, "kdc", func(ctx context.Context) error {
		if err := k.server.alive(); err != nil {
			return err
		}
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", k.addr)
		if err != nil {
			return err
		}
		return conn.Close()
	})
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
	commands := []string{}
	for _, p := range principals {
		commands = append(commands, "addprinc -randkey "+p, "ktadd -k "+file+" "+p)
	}
	if err := k.admin(ctx, commands...); err != nil {
		return "", fmt.Errorf("make keytab of %s: %w", strings.Join(principals, ", "), err)
	}
	if _, err := os.Stat(file); err != nil {
		return "", fmt.Errorf("make keytab of %s: %w", strings.Join(principals, ", "), err)
	}
	return file, nil
}

// Remove deletes a principal.
func (k *KDC) Remove(ctx context.Context, principal string) error {
	return k.admin(ctx, "delprinc -force "+principal)
}

// admin runs commands of kadmin, one after the other in one process.
func (k *KDC) admin(ctx context.Context, commands ...string) error {
	script := k.box.path("kadmin.commands")
	if err := os.WriteFile(script, []byte(strings.Join(commands, "\n")+"\n"), 0o600); err != nil {
		return err
	}
	_, err := commandOutput(ctx, k.box.dir, k.env(), "/bin/sh", "-c", `exec "$0" -r `+k.realm+` < "$1"`, kadmin.find(), script)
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

// Close ends the KDC and removes its files.
func (k *KDC) Close() error {
	if err := k.box.close(); err != nil {
		return fmt.Errorf("close kdc: %w", err)
	}
	return nil
}
