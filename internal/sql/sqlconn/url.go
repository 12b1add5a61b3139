package sqlconn

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Target is a parsed URL.
type Target struct {
	// Addresses are host:port, to be tried in this order; the file of a local database.
	Addresses []string
	Database  string
	// Schema is the default schema; usually empty.
	Schema string
	// HasSearchPath says that Schema is only the first of several in which the session looks
	// for tables.
	HasSearchPath bool
	User          string
	Password      plugins.Secret
	// IntegratedAuth says that the login is that of a domain. A Kerberos ticket needs no user name.
	IntegratedAuth bool
	// Parameters have their names in lower case.
	Parameters map[string]string
}

// ParseURL parses jdbc:system://host1[:port],host2[:port]/database?a=b&c=d and
// system://user:password@host:port/database. schemes are the accepted prefixes, in lower case and
// with the slashes; errors name the first two. Errors never quote the URL, which may hold a
// password.
func ParseURL(text string, port int, schemes []string) (Target, error) {
	t := Target{Parameters: make(map[string]string)}
	i := slices.IndexFunc(schemes, func(s string) bool { return strings.HasPrefix(strings.ToLower(text), s) })
	if i < 0 {
		return t, fmt.Errorf("a URL begins with %s or %s", schemes[0], schemes[1])
	}
	rest, query, _ := strings.Cut(text[len(schemes[i]):], "?")
	authority, database, _ := strings.Cut(rest, "/")
	if at := strings.LastIndexByte(authority, '@'); at >= 0 {
		if err := t.parseUser(authority[:at]); err != nil {
			return t, err
		}
		authority = authority[at+1:]
	}
	var err error
	if t.Database, err = url.PathUnescape(strings.TrimSpace(database)); err != nil {
		return t, fmt.Errorf("the name of the database: %w", err)
	}
	if err := t.parseParameters(query); err != nil {
		return t, err
	}
	if socket := t.takeSocket(authority); socket != "" {
		authority = socket
	}
	for host := range strings.SplitSeq(authority, ",") {
		address, err := ParseAddress(strings.TrimSpace(host), port)
		if err != nil {
			return t, err
		}
		t.Addresses = append(t.Addresses, address)
	}
	return t, nil
}

// takeSocket returns the path of a Unix socket, which then stands for the host, and perhaps a port; "" if the URL has
// none. libpq has it in the place of the host or in the parameter host, and the clients of MySQL in socket.
func (t *Target) takeSocket(authority string) string {
	if path, err := url.PathUnescape(authority); err == nil && IsSocket(path) {
		return path
	}
	host, port, _ := strings.Cut(authority, ":")
	for _, name := range []string{"host", "socket", "localsocket"} {
		path := t.Parameters[name]
		if !IsSocket(path) || host != "" && host != "localhost" {
			continue
		}
		if port = cmp.Or(t.Parameters["port"], port); port != "" {
			path += ":" + port
		}
		delete(t.Parameters, name)
		delete(t.Parameters, "port")
		return path
	}
	return ""
}

// IsSocket reports whether a host or an address is the path of a Unix socket.
func IsSocket(address string) bool { return strings.HasPrefix(address, "/") }

// ProductOf returns the first word of a URL after jdbc:, in lower case.
func ProductOf(url string) string {
	product, _, _ := strings.Cut(strings.TrimPrefix(strings.ToLower(url), "jdbc:"), ":")
	return product
}

func (t *Target) parseUser(text string) error {
	name, secret, _ := strings.Cut(text, ":")
	name, err1 := url.PathUnescape(name)
	secret, err2 := url.PathUnescape(secret)
	if err1 != nil || err2 != nil {
		return errors.New("user and password before the @ are not percent-encoded as a URL wants it")
	}
	t.User, t.Password = name, plugins.NewSecret(secret)
	return nil
}

// ParseAddress completes host, host:port, [v6] or [v6]:port with the
// port fallback.
func ParseAddress(text string, fallback int) (string, error) {
	if strings.ContainsAny(text, "()=") {
		return "", errors.New("the address=(...) form is not understood; write host:port")
	}
	host, port := text, strconv.Itoa(fallback)
	if i := strings.LastIndexByte(text, ':'); i >= 0 && !strings.HasSuffix(text, "]") {
		host, port = text[:i], text[i+1:]
	}
	host = strings.TrimSuffix(strings.TrimPrefix(host, "["), "]")
	if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
		return "", fmt.Errorf("port %q is no number from 1 to 65535", port)
	}
	if host == "" {
		return "", errors.New("the host is missing")
	}
	return net.JoinHostPort(host, port), nil
}

// parseParameters reads a=b&c=d. It accepts &amp; from URLs that were copied out of XML.
func (t *Target) parseParameters(query string) error {
	query = strings.ReplaceAll(query, "&amp;", "&")
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		name = strings.ToLower(strings.TrimSpace(name))
		if name == "" {
			continue
		}
		value, err := url.QueryUnescape(value)
		if err != nil {
			return fmt.Errorf("parameter %s: %w", name, err)
		}
		switch name {
		case "user":
			t.User = value
		case "password":
			t.Password = plugins.NewSecret(value)
		default:
			t.Parameters[name] = value
		}
	}
	return nil
}
