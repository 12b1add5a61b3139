package hadoop

import (
	"net"
	"net/http"
	"time"

	"github.com/weft-hadoop/weft/internal/support/credstore"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// WebClient returns a client for the web services of YARN. It trusts the certificates of the cluster's truststore, and logs
// in by Kerberos where a server asks for it. A server must connect and begin to answer within timeout.
func (c *Cluster) WebClient(timeout time.Duration) (*http.Client, error) {
	transport := &http.Transport{DialContext: (&net.Dialer{Timeout: timeout}).DialContext,
		ResponseHeaderTimeout: timeout, TLSHandshakeTimeout: timeout}
	if c.Conf.WebScheme() == "https" {
		var err error
		if transport.TLSClientConfig, err = credstore.TLS(c.Conf.String(hadoopconf.Truststore, "")); err != nil {
			return nil, err
		}
	}
	return &http.Client{Transport: login.Negotiate(c.identity, transport)}, nil
}
