package metastore

import (
	"fmt"
	"net"
	"net/url"
	"strings"
)

// defaultPort is the default of hive.metastore.port.
const defaultPort = "9083"

// ParseURIs splits the value of hive.metastore.uris, such as
// "thrift://hms1:9083,thrift://hms2:9083", into addresses of the form host:port. The default
// port is 9083. An empty text has no addresses.
func ParseURIs(text string) ([]string, error) {
	var addresses []string
	for part := range strings.SplitSeq(text, ",") {
		if part = strings.TrimSpace(part); part == "" {
			continue
		}
		address, err := parseURI(part)
		if err != nil {
			return nil, err
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}

func parseURI(text string) (string, error) {
	if !strings.Contains(text, "://") {
		text = "thrift://" + text
	}
	u, err := url.Parse(text)
	switch {
	case err != nil:
		return "", fmt.Errorf("metastore address %q: %w", text, err)
	case u.Scheme != "thrift":
		return "", fmt.Errorf("metastore address %q: the scheme is %s; it must be thrift", text, u.Scheme)
	case u.Hostname() == "" || u.Path != "" && u.Path != "/":
		return "", fmt.Errorf("metastore address %q: it must have the form thrift://host:port", text)
	case u.Port() == "":
		return net.JoinHostPort(u.Hostname(), defaultPort), nil
	}
	return net.JoinHostPort(u.Hostname(), u.Port()), nil
}
