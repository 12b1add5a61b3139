package elasticsearch

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// Connection has the settings that reader and writer share.
type Connection struct {
	Address    Names          `json:"address" weft:"alias=endpoint" level:"required" type:"string or list of strings" unless:"hosts" doc:"Nodes of the cluster, as a list or with commas: host:9200 or https://host:9200. weft changes to the next one when a node fails, and contacts no others."`
	Hosts      Names          `json:"hosts" level:"old" type:"string or list of strings" doc:"ChunJun's name for address."`
	PathPrefix string         `json:"pathPrefix" level:"advanced" doc:"The path of the cluster behind a proxy."`
	Username   string         `json:"username" weft:"alias=accessId" doc:"The user for basic authentication."`
	Password   plugins.Secret `json:"password" weft:"alias=accessKey" doc:"The user's password. Write ${env:NAME}, file:/path or ${secret:ALIAS} to keep it out of the job file."`
	APIKey     plugins.Secret `json:"apiKey" doc:"An API key in place of username, encoded or as id:key."`
	TLS        tlsconfig.TLS  `json:"tls" doc:"How the certificate of an https address is checked."`
	Timeout    int            `json:"timeout" level:"advanced" range:"1,1000000000" doc:"Seconds that one request may take. In the writer of DataX jobs it counts milliseconds."`
	RetryFor   int            `json:"retryFor" level:"advanced" range:"0,86400" doc:"Seconds for which a request is repeated. Then the unit is repeated, as after any lost connection."`

	SSLConfig   map[string]any `json:"sslConfig" level:"old" doc:"Refused. Use https:// and tls."`
	OldTimeouts any            `json:"connectTimeout" weft:"ignored,alias=socketTimeout,requestTimeout,keepAliveTime,maxConnPerRoute" doc:"timeout limits the whole request"`

	dialect plugins.Dialect
	nodes   []*url.URL
	millis  bool // Timeout counts milliseconds
}

func defaultConnection() Connection {
	return Connection{TLS: tlsconfig.TLS{Mode: tlsconfig.VerifyFull}, Timeout: 300, RetryFor: 60, dialect: plugins.DialectNative}
}

// DefaultsOf implements plugins.DialectConfig.
func (c *Connection) DefaultsOf(d plugins.Dialect) { c.dialect = d }

// isFlinkX tells FlinkX from ChunJun, which has the same dialect but reads only hosts.
func (c *Connection) isFlinkX() bool { return c.dialect == plugins.DialectFlinkX && len(c.Hosts) == 0 }

func (c *Connection) timeout() time.Duration {
	if c.millis {
		return time.Duration(c.Timeout) * time.Millisecond
	}
	return time.Duration(c.Timeout) * time.Second
}

func (c *Connection) validate() fault.Findings {
	f := fault.Findings(c.TLS.Validate("tls.mode"))
	addresses := slices.Concat(c.Address, c.Hosts)
	f.Refuse(len(addresses) == 0, "address", "address is missing", `name a node: "address": "http://host:9200"`)
	c.nodes = nil
	for i, address := range addresses {
		node, err := c.parseAddress(address)
		if err != nil {
			f.Refuse(true, "address", fmt.Sprintf("address %d %v", i+1, err), "")
			continue
		}
		c.nodes = append(c.nodes, node)
	}
	f.Refuse(len(c.SSLConfig) > 0, "sslConfig", "sslConfig is not supported, and without it the login would be sent unencrypted",
		`begin the addresses with https://, and name the PEM file of the certificate authority in "tls": {"ca": ...}`)
	f.Refuse(c.Username != "" && !c.APIKey.Empty(), "apiKey", "the job has both username and apiKey", "remove one of them")
	f.Refuse(c.Timeout < 1 || c.Timeout > 1e9, "timeout", fmt.Sprintf("timeout is %d; it must be from 1 to 1000000000", c.Timeout), "")
	f.Refuse(c.RetryFor < 0 || c.RetryFor > 86400, "retryFor", fmt.Sprintf("retryFor is %d; it must be from 0 to 86400", c.RetryFor), "")
	return f
}

// parseAddress returns the base URL of a node. Errors do not quote the address, because it
// may contain a password.
func (c *Connection) parseAddress(address string) (*url.URL, error) {
	port := "80"
	if !strings.Contains(address, "://") {
		address, port = "http://"+address, "9200"
	}
	u, err := url.Parse(address)
	switch {
	case err != nil || u.Hostname() == "" || u.RawQuery != "" || u.Fragment != "" || u.Scheme != "http" && u.Scheme != "https":
		return nil, errors.New("must have the form host:port, http://host:port or https://host:port")
	case u.User != nil:
		return nil, errors.New(`contains a login, which belongs in "username" and "password"`)
	case u.Scheme == "http" && c.TLS.CA+c.TLS.Cert != "":
		return nil, errors.New(`must begin with https://, because the job has "tls"`)
	case u.Scheme == "https":
		port = "443"
	}
	if u.Port() == "" {
		u.Host = net.JoinHostPort(u.Hostname(), port)
	}
	u.Path = strings.TrimRight(strings.TrimRight(u.Path, "/")+"/"+strings.Trim(c.PathPrefix, "/"), "/")
	return u, nil
}

// Names is a list of texts, or one text with commas.
type Names []string

// UnmarshalJSON implements json.Unmarshaler.
func (n *Names) UnmarshalJSON(data []byte) error {
	*n = nil
	for _, item := range gjson.ParseBytes(data).Array() {
		if item.Type != gjson.String {
			return errors.New("it must be a string or a list of strings")
		}
		for name := range strings.SplitSeq(item.Str, ",") {
			if name = strings.TrimSpace(name); name != "" {
				*n = append(*n, name)
			}
		}
	}
	return nil
}

// Object is a JSON object that goes to the server as it is. A job may also give it as a string.
type Object json.RawMessage

// UnmarshalJSON implements json.Unmarshaler.
func (o *Object) UnmarshalJSON(data []byte) error {
	text := gjson.ParseBytes(data).String()
	if !json.Valid([]byte(text)) || !gjson.Parse(text).IsObject() {
		return errors.New("it must be a JSON object")
	}
	*o = Object(text)
	return nil
}

// MarshalJSON implements json.Marshaler.
func (o Object) MarshalJSON() ([]byte, error) {
	if len(o) == 0 {
		return []byte("{}"), nil
	}
	return o, nil
}
