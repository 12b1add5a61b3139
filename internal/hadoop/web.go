package hadoop

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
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

// Hadoop's RPC does not tell the version of a server, so these functions ask its web service.
const (
	versionTimeout = 5 * time.Second
	versionBytes   = 1 << 20
)

// YARNVersion returns the version of the first ResourceManager that answers.
func (c *Cluster) YARNVersion(ctx context.Context) (string, error) {
	addresses, err := c.Conf.ResourceManagers(hadoopconf.Web)
	if err != nil {
		return "", err
	}
	var answer struct {
		ClusterInfo struct{ HadoopVersion string }
	}
	for i, address := range addresses {
		addresses[i] = c.Conf.WebScheme() + "://" + address
	}
	err = c.askFirst(ctx, addresses, "/ws/v1/cluster/info", &answer)
	return answer.ClusterInfo.HadoopVersion, err
}

// HDFSVersion returns the version of the first NameNode of a file system that answers.
func (c *Cluster) HDFSVersion(ctx context.Context, authority string) (string, error) {
	servers, err := c.Conf.NamenodeWebs(authority)
	if err != nil {
		return "", err
	}
	var answer struct {
		Beans [1]struct{ SoftwareVersion string }
	}
	err = c.askFirst(ctx, servers, "/jmx?get=Hadoop:service=NameNode,name=NameNodeInfo::SoftwareVersion", &answer)
	return answer.Beans[0].SoftwareVersion, err
}

// askFirst decodes the JSON of the first server that has the page. The error is that of the first server.
func (c *Cluster) askFirst(ctx context.Context, servers []string, page string, answer any) error {
	client, err := c.WebClient(versionTimeout)
	if err != nil {
		return err
	}
	defer client.CloseIdleConnections()
	var failures []error
	for _, server := range servers {
		err := getJSON(ctx, client, server+page, answer)
		if err == nil {
			return nil
		}
		failures = append(failures, fmt.Errorf("%s: %w", server, err))
	}
	return append(failures, errors.New("no server is known"))[0]
}

func getJSON(ctx context.Context, client *http.Client, url string, answer any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return errors.Unwrap(err) // without the URL
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return json.NewDecoder(io.LimitReader(response.Body, versionBytes)).Decode(answer)
}
