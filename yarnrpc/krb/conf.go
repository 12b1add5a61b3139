package krb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// defaultConf is used if KRB5_CONFIG is not set.
const defaultConf = "/etc/krb5.conf"

// conf is krb5.conf with all that it includes. A setting is interpreted only when it is needed, and one that is missing or
// faulty has MIT's default.
type conf struct {
	*profile
	path string // as it is named to the user
}

// loadConf reads the files of KRB5_CONFIG, or /etc/krb5.conf. Only the latter may be missing.
func loadConf(env func(string) (string, bool)) (*conf, error) {
	path, _ := env("KRB5_CONFIG")
	if path == "" {
		if _, err := os.Stat(defaultConf); errors.Is(err, fs.ErrNotExist) {
			return &conf{profile: &profile{}, path: defaultConf}, nil
		}
		path = defaultConf
	}
	p, err := readProfile(strings.Split(path, ":"))
	if err != nil {
		return nil, &Error{Text: fmt.Sprintf("read Kerberos configuration %s: %v", path, err),
			Hint: "name the krb5.conf of your cluster with KRB5_CONFIG"}
	}
	c := &conf{profile: p, path: path}
	if c.defaultRealm() == "" {
		host, _ := os.Hostname() // without a name there is no realm
		if realm := c.realmInDNS(context.Background(), host); realm != "" {
			p.settings = append(p.settings, setting{[]string{"libdefaults", "default_realm"}, realm})
		}
	}
	return c, nil
}

func (c *conf) defaultRealm() string { return c.word("libdefaults", "default_realm") }

// usesDNS reads dns_lookup_kdc or dns_lookup_realm.
func (c *conf) usesDNS(key string, byDefault bool) bool {
	value := cmp.Or(c.word("libdefaults", key), c.word("libdefaults", "dns_fallback"))
	if value == "" {
		return byDefault
	}
	return slices.Contains([]string{"y", "yes", "true", "t", "1", "on"}, strings.ToLower(value))
}

// duration reads a time such as 86400, 24:00, 24:00:00, 24h or 1d 12h.
func (c *conf) duration(key string, byDefault time.Duration) time.Duration {
	text := strings.ReplaceAll(uncommented(c.value("libdefaults", key)), " ", "")
	if _, err := strconv.Atoi(text); err == nil {
		text += "s"
	}
	if hours, rest, ok := strings.Cut(text, ":"); ok {
		minutes, seconds, _ := strings.Cut(rest, ":")
		text = strings.Replace(hours, "-", "d", 1) + "h" + minutes + "m0" + seconds + "s"
	}
	days, rest, ok := strings.Cut(text, "d")
	if !ok {
		days, rest = "0", text
	}
	n, err := strconv.Atoi(days)
	d, restErr := time.ParseDuration("0s" + rest)
	if d += time.Duration(n) * 24 * time.Hour; err != nil || restErr != nil || d <= 0 {
		return byDefault
	}
	return d
}

// mappedRealm returns the realm that [domain_realm] gives to a host, or "".
func (c *conf) mappedRealm(host string) string {
	for domain := range domains(host) {
		if realm := cmp.Or(c.word("domain_realm", domain), c.parentRealm(domain)); realm != "" {
			return realm
		}
	}
	return ""
}

// parentRealm returns the realm of the entry .example.com for host.example.com.
func (c *conf) parentRealm(host string) string {
	_, parent, _ := strings.Cut(host, ".")
	return c.word("domain_realm", "."+parent)
}

// realmInDNS returns the realm in the TXT record _kerberos of a host or of its domains, if dns_lookup_realm allows that.
func (c *conf) realmInDNS(ctx context.Context, host string) string {
	if !c.usesDNS("dns_lookup_realm", false) {
		return ""
	}
	for domain := range domains(host) {
		if found, err := net.DefaultResolver.LookupTXT(ctx, "_kerberos."+domain+"."); err == nil && len(found) > 0 {
			return found[0]
		}
	}
	return ""
}

// domains yields a.example.com, example.com and com for the host a.example.com. It ignores a port.
func domains(host string) iter.Seq[string] {
	return func(yield func(string) bool) {
		name, _, _ := strings.Cut(strings.ToLower(host), ":")
		for name = strings.TrimSuffix(name, "."); name != "" && yield(name); {
			_, name, _ = strings.Cut(name, ".")
		}
	}
}

// trustPath returns the realms between two realms: those of [capaths], or else those of the hierarchy of their names.
func (c *conf) trustPath(from, to string) []string {
	if listed := c.words("capaths", from, to); len(listed) > 0 {
		return slices.DeleteFunc(listed, func(realm string) bool { return realm == "." })
	}
	var up, down []string
	for r := to; r != ""; _, r, _ = strings.Cut(r, ".") {
		down = append(down, r)
	}
	for r := from; r != ""; _, r, _ = strings.Cut(r, ".") {
		if up = append(up, r); slices.Contains(down, r) {
			down = down[:slices.Index(down, r)]
			slices.Reverse(down)
			return slices.DeleteFunc(append(up, down...), func(realm string) bool { return realm == from || realm == to })
		}
	}
	return nil
}
