package hadoopconf

import (
	"fmt"
	"net"
	"strings"
)

// NamenodeWebs returns the base URLs of the web pages of the NameNodes of one authority of hdfs://. For a
// NameNode without that setting it returns the default ports of Hadoop 3 and of Hadoop 2.
func (c *Conf) NamenodeWebs(authority string) ([]string, error) {
	authority, err := c.Authority(authority)
	if err != nil {
		return nil, err
	}
	servers, err := c.Namenodes(authority)
	if err != nil {
		return nil, err
	}
	scheme, defaults := "http", []string{"9870", "50070"}
	if strings.EqualFold(c.String("dfs.http.policy", ""), "HTTPS_ONLY") {
		scheme, defaults = "https", []string{"9871", "50470"}
	}
	ids := c.Strings("dfs.ha.namenodes." + authority)
	var urls []string
	for i, server := range servers {
		key := "dfs.namenode." + scheme + "-address"
		if c.IsLogical(authority) {
			key += "." + authority
			if len(ids) > 0 {
				key += "." + ids[i]
			}
		}
		host, _, _ := net.SplitHostPort(server) // Namenodes has checked it
		ports := defaults
		if value, ok := c.Lookup(key); ok {
			webHost, port, err := net.SplitHostPort(value)
			if err != nil {
				return nil, fmt.Errorf("%s: %s: %w", c.Origin(key), key, err)
			}
			if ports = []string{port}; !net.ParseIP(webHost).IsUnspecified() {
				host = webHost
			}
		}
		for _, port := range ports {
			urls = append(urls, scheme+"://"+net.JoinHostPort(host, port))
		}
	}
	return urls, nil
}
