package kms

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"
)

// ErrNoProvider means that the key provider is missing or not a KMS.
var ErrNoProvider = errors.New("the key provider is not a KMS")

// Provider is one KMS with all its servers.
type Provider struct {
	// URI is the value of hadoop.security.key.provider.path. It is also the service of delegation tokens.
	URI string

	scheme    string   // http or https
	addresses []string // host:port
	path      string   // without a final slash
}

// ParseProvider reads a URI such as kms://https@kms1;kms2:9600/kms.
func ParseProvider(uri string) (Provider, error) {
	m := regexp.MustCompile(`^kms://(https?)@([\w.-]+(?:;[\w.-]+)*)(?::(\d{1,5}))?(/[\w./-]*)?$`).FindStringSubmatch(uri)
	if m == nil {
		return Provider{}, fmt.Errorf("%w: %q does not have the form kms://https@host1;host2:9600/kms", ErrNoProvider, uri)
	}
	p, port := Provider{URI: uri, scheme: m[1], path: strings.TrimSuffix(m[4], "/")}, m[3]
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[p.scheme]
	}
	for host := range strings.SplitSeq(m[2], ";") {
		p.addresses = append(p.addresses, net.JoinHostPort(host, port))
	}
	return p, nil
}

// UsesTLS reports whether the servers speak HTTPS.
func (p Provider) UsesTLS() bool { return p.scheme == "https" }
