package hiveserver

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// URL is a parsed JDBC URL:
//
//	jdbc:hive2://host1:port,host2:port/database;setting=value?hive.conf=value#variable=value
//
// It prints without its settings, because they may hold passwords.
type URL struct {
	// Database is the current database of a new session.
	Database string

	hosts     []string // host or host:port
	settings  settings
	conf      map[string]string
	variables map[string]string
}

const urlScheme = "jdbc:hive2://"

// ParseURL parses a URL of Apache's or Cloudera's JDBC driver. An error never contains a password.
func ParseURL(text string) (*URL, error) {
	text = strings.TrimSpace(text)
	if len(text) < len(urlScheme) || !strings.EqualFold(text[:len(urlScheme)], urlScheme) {
		return nil, errors.New("the URL of HiveServer2 must begin with " + urlScheme)
	}
	text, variables, _ := strings.Cut(text[len(urlScheme):], "#")
	text, conf, _ := strings.Cut(text, "?")
	text, session, _ := strings.Cut(text, ";")
	hosts, database, _ := strings.Cut(text, "/")
	if strings.Contains(text, "@") {
		return nil, errors.New("the URL of HiveServer2 has a login before the host; use the settings username and password")
	}
	if strings.ContainsAny(database, "=/") {
		return nil, errors.New("the URL of HiveServer2 needs a ; between the database and its settings")
	}
	u := &URL{Database: cmp.Or(unescape(database), "default"), settings: settings{}, conf: map[string]string{}, variables: map[string]string{}}
	if len(hosts) > 3 && strings.EqualFold(hosts[:3], "zk=") { // Cloudera's form
		hosts, u.Database = hosts[3:], "default"
		u.settings[keyDiscovery], u.settings[keyNamespace] = "zookeeper", database
	}
	var list pairs
	err := u.parseHosts(hosts)
	if err == nil {
		err = list.each(session, u.set)
	}
	if err == nil {
		err = list.each(conf, u.setConf)
	}
	if err == nil {
		err = list.each(variables, func(key, value string) error { u.variables[key] = value; return nil })
	}
	if err == nil {
		err = u.settings.check()
	}
	if err != nil {
		return nil, fmt.Errorf("the URL of HiveServer2: %w", err)
	}
	return u, nil
}

func (u *URL) parseHosts(list string) error {
	if list == "" {
		return errors.New("it has no host; weft does not embed Hive")
	}
	for i, host := range strings.Split(list, ",") {
		host = strings.TrimSpace(host)
		name, port, err := net.SplitHostPort(withPort(host, "1"))
		if n, portErr := strconv.ParseUint(port, 10, 16); err != nil || portErr != nil || n == 0 || name == "" || strings.ContainsAny(name, " =") {
			return fmt.Errorf("host %d does not have the form host:port", i+1)
		}
		u.hosts = append(u.hosts, host)
	}
	return nil
}

// withPort adds a port to a host that has none.
func withPort(host, port string) string {
	if strings.LastIndex(host, ":") > strings.LastIndex(host, "]") {
		return host
	}
	return host + ":" + port
}

// String returns the hosts and the database.
func (u *URL) String() string { return urlScheme + strings.Join(u.hosts, ",") + "/" + u.Database }

// Truststore returns sslTrustStore and its password.
func (u *URL) Truststore() (file, password string) {
	return u.settings[keyTrustStore], u.settings[keyTrustPassword]
}

// WithoutLogin removes the user and all passwords from the text of a URL.
func WithoutLogin(text string) string {
	end := strings.IndexAny(text+"?", "?#")
	kept := slices.DeleteFunc(strings.Split(text[:end], ";"), func(pair string) bool {
		key, _, ok := strings.Cut(pair, "=")
		key = strings.TrimSpace(key)
		return ok && (canonical(key) == keyUser || isPassword(key))
	})
	return strings.Join(kept, ";") + text[end:]
}

// pairs reads the lists of key=value of one URL.
type pairs struct {
	count int
	// afterSecret: what follows a password may be a part of it, so errors do not quote it.
	afterSecret bool
}

func (p *pairs) each(list string, take func(key, value string) error) error {
	for pair := range strings.SplitSeq(list, ";") {
		if strings.TrimSpace(pair) == "" {
			continue
		}
		p.count++
		key, value, ok := strings.Cut(pair, "=")
		key = strings.TrimSpace(unescape(key))
		if !ok || key == "" {
			return fmt.Errorf("setting %d does not have the form key=value; in a value, write %%3B for ; and %%3F for ? and %%23 for #", p.count)
		}
		if err := take(key, unescape(value)); err != nil && p.afterSecret && !isKnown(key) {
			return fmt.Errorf("setting %d, after a password, %w", p.count, err)
		} else if err != nil {
			return fmt.Errorf("%.100q %w", key, err)
		}
		p.afterSecret = p.afterSecret || isPassword(key) || strings.HasPrefix(key, "http.")
	}
	return nil
}

// unescape decodes %xx as Hive's driver does. Cloudera's driver allows a bare %.
func unescape(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		return plain
	}
	return text
}

// set takes a setting of the session.
func (u *URL) set(key, value string) error {
	lower := strings.ToLower(key)
	switch {
	case strings.HasPrefix(lower, "ssp_"): // Cloudera's server-side property
		u.conf[key[len("ssp_"):]] = value
	case strings.HasPrefix(lower, "hiveconf:"):
		u.conf[key[len("hiveconf:"):]] = value
	case strings.HasPrefix(lower, "hivevar:"):
		u.variables[key[len("hivevar:"):]] = value
	default:
		return u.settings.set(key, value)
	}
	return nil
}

// setConf takes a setting of Hive. URLs of Hive 0.13 have the transport among them.
func (u *URL) setConf(key, value string) error {
	if key == "hive.server2.transport.mode" || key == "hive.server2.thrift.http.path" || key == keyProxyUser {
		return u.settings.set(key, value)
	}
	u.conf[key] = value
	return nil
}
