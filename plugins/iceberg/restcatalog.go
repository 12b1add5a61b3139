package iceberg

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// restCatalog is a client of the REST protocol of Iceberg.
type restCatalog struct {
	*Address
	client *http.Client
	root   string // the URL before /namespaces; empty until the server has told its prefix
	bearer string
	// tableToken takes its place for the table, if the server has handed one out.
	tableToken string
	storeGrant
}

// storeGrant has the settings in which a REST catalogue hands out keys of an object store.
type storeGrant struct {
	// defaults are the server's settings. vended is its last answer for the table, without the metadata.
	defaults, vended gjson.Result
	vendedAt         time.Time
}

func (c *restCatalog) connect(ctx context.Context) error {
	if c.root != "" {
		return nil
	}
	secure, err := tlsconfig.TLS{Mode: "verify-full", CA: c.CA}.Config(":443") // only its authorities are used, because tokenUri may have another host
	if err != nil {
		return err
	}
	proxy, err := c.proxy()
	if err != nil {
		return err
	}
	c.bearer = c.Token.Reveal()
	c.client = &http.Client{Timeout: 2 * time.Minute, Transport: &http.Transport{Proxy: proxy, TLSClientConfig: &tls.Config{RootCAs: secure.RootCAs}},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	root, query := strings.TrimRight(c.URI, "/")+"/v1/", url.Values{}
	if c.Warehouse != "" {
		query.Set("warehouse", c.Warehouse)
	}
	answer, _, err := c.send(ctx, http.MethodGet, root+"config?"+query.Encode(), nil)
	if err != nil {
		return err
	}
	if moved := answer.Get("overrides.uri").Str; moved != "" {
		if strings.HasPrefix(c.URI, "https:") && !strings.HasPrefix(moved, "https:") {
			return fault.Fatal(plugins.ReasonConfig, "correct the catalog's setting uri", "the catalog names an address without TLS for itself: %.200s", moved)
		}
		root = strings.TrimRight(moved, "/") + "/v1/"
	}
	c.defaults = answer.Get("[defaults,overrides].@join")
	c.root = strings.TrimRight(root+c.defaults.Get("prefix").Str, "/")
	return nil
}

// proxyOfEnvironment is a value of Address.Proxy.
const proxyOfEnvironment = "environment"

// proxy returns http.Transport.Proxy.
func (a *Address) proxy() (func(*http.Request) (*url.URL, error), error) {
	switch a.Proxy {
	case "":
		return nil, nil
	case proxyOfEnvironment:
		return http.ProxyFromEnvironment, nil
	}
	address, err := url.Parse(a.Proxy)
	if err != nil || address.Host == "" || address.User != nil {
		return nil, errors.New("proxy is no URL, or has a user; only the environment may have a login")
	}
	return http.ProxyURL(address), nil
}

// call asks for a path below /namespaces. That depends on the settings of the server.
func (c *restCatalog) call(ctx context.Context, method string, path func() string, body any) (_ gjson.Result, status int, _ error) {
	if err := c.connect(ctx); err != nil {
		return gjson.Result{}, 0, err
	}
	return c.send(ctx, method, c.root+"/namespaces"+path(), body)
}

// send logs in if it must, and again if its token has expired.
func (c *restCatalog) send(ctx context.Context, method, address string, body any) (answer gjson.Result, status int, err error) {
	var text []byte
	if body != nil {
		if text, err = json.Marshal(body); err != nil {
			return answer, 0, err
		}
	}
	if c.tableToken != "" && method == http.MethodPost && address == c.root+"/namespaces"+c.tablePath() {
		if answer, status, err = c.request(ctx, method, address, c.header(jsonType, c.tableToken), text); !isExpired(status) {
			return answer, status, err
		}
	}
	if c.bearer != "" || c.Username == "" {
		answer, status, err = c.request(ctx, method, address, c.header(jsonType, c.bearer), text)
		if c.Username == "" || !isExpired(status) {
			return answer, status, err
		}
	}
	c.bearer = ""
	form := url.Values{"grant_type": {"client_credentials"}, "client_id": {c.Username}, "client_secret": {c.Password.Reveal()}, "scope": {cmp.Or(c.Scope, "catalog")}}
	issuer := cmp.Or(c.TokenURI, strings.TrimRight(c.URI, "/")+"/v1/oauth/tokens")
	if answer, _, err = c.request(ctx, http.MethodPost, issuer, c.header("application/x-www-form-urlencoded", ""), []byte(form.Encode())); err != nil {
		return answer, 0, err
	}
	c.bearer = answer.Get("access_token").Str
	return c.request(ctx, method, address, c.header(jsonType, c.bearer), text)
}

const jsonType = "application/json"

func isExpired(status int) bool {
	const authenticationTimeout = 419
	return status == http.StatusUnauthorized || status == authenticationTimeout
}

// header has those that the server asks for, and then those of the job.
func (c *restCatalog) header(contentType, bearer string) http.Header {
	header := http.Header{"X-Iceberg-Access-Delegation": {"vended-credentials"}}
	for key, value := range c.defaults.Map() {
		if name, isHeader := strings.CutPrefix(key, "header."); isHeader {
			header.Set(name, value.Str)
		}
	}
	for name, value := range c.Headers {
		header.Set(name, value.Reveal())
	}
	header.Set("Content-Type", contentType)
	if bearer != "" {
		header.Set("Authorization", "Bearer "+bearer)
	}
	return header
}

func (c *restCatalog) request(ctx context.Context, method, address string, header http.Header, body []byte) (answer gjson.Result, status int, _ error) {
	request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return answer, 0, err
	}
	request.Header = header
	response, err := c.client.Do(request)
	if err == nil {
		defer response.Body.Close()
		body, err = io.ReadAll(io.LimitReader(response.Body, lake.MaxMetadataBytes))
	}
	e := &plugins.Error{Class: plugins.Fatal, Op: "ask the catalog " + request.URL.Host, Err: err}
	if errors.As(err, new(*tls.CertificateVerificationError)) {
		e.Reason, e.Hint = plugins.ReasonAuth, "the setting ca names the authority that has signed its certificate"
		return answer, 0, e
	} else if err != nil {
		e.Class, e.Reason = plugins.Transient, plugins.ReasonUnreachable
		return answer, 0, e
	}
	answer, status = gjson.ParseBytes(body), response.StatusCode
	e.Err = fmt.Errorf("%s %s: %s: %.500s", method, request.URL.EscapedPath(), response.Status, cmp.Or(answer.Get("error.message").Str, answer.Get("error").Str))
	switch {
	case status == http.StatusOK && answer.IsObject():
		return answer, status, nil
	case status == http.StatusUnauthorized:
		e.Reason = plugins.ReasonAuth
		e.Hint, e.Advice = remedy.Hint("check token, or username and %s", remedy.Password).Fields()
	case status == http.StatusForbidden:
		e.Reason = plugins.ReasonPermission
	case status == http.StatusNotFound:
		e.Reason, e.Hint = plugins.ReasonNotFound, "check uri, warehouse and database"
	case status >= http.StatusInternalServerError || status == http.StatusTooManyRequests:
		e.Class, e.Reason = plugins.Transient, plugins.ReasonUnreachable
	}
	return answer, status, e
}

// escape works with servers that take + for a space.
func escape(name string) string { return strings.ReplaceAll(url.QueryEscape(name), "+", "%20") }

// namespacePath follows connect. The server's separator is escaped already.
func (c *restCatalog) namespacePath() string {
	levels := strings.Split(c.Database, ".")
	for i, level := range levels {
		levels[i] = escape(level)
	}
	return "/" + strings.Join(levels, cmp.Or(c.defaults.Get("namespace-separator").Str, "%1F"))
}

func (c *restCatalog) tablesPath() string { return c.namespacePath() + "/tables" }

func (c *restCatalog) tablePath() string { return c.tablesPath() + "/" + escape(c.Table) }

func (c *restCatalog) load(ctx context.Context) (*metadata, error) {
	answer, status, err := c.call(ctx, http.MethodGet, c.tablePath, nil)
	if status == http.StatusNotFound {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if answer.Get("config.scan-planning-mode").Str == "server" {
		return nil, fault.Fatal(plugins.ReasonPermission, "", "the catalog demands that it plans the scans of %s, which weft does not support", c.subject())
	}
	c.vended, c.vendedAt = answer.Get("{config,storage-credentials}"), time.Now()
	c.tableToken = answer.Get("config.token").Str
	return metadataIn(answer)
}

func metadataIn(answer gjson.Result) (*metadata, error) {
	return parseMetadata(answer.Get("metadata-location").Str, []byte(answer.Get("metadata").Raw))
}

// hadoopKeys translates the settings of Iceberg's S3FileIO.
var hadoopKeys = map[string]string{"s3.access-key-id": "access.key", "s3.secret-access-key": "secret.key", "s3.session-token": "session.token",
	"s3.endpoint": "endpoint", "s3.path-style-access": "path.style.access", "client.region": "endpoint.region"}

// storeKeys is table.storeKeys. It asks again from time to time, because the credentials expire.
func (c *restCatalog) storeKeys(ctx context.Context, location string) (map[string]string, error) {
	if time.Since(c.vendedAt) > 5*time.Minute {
		if _, err := c.load(ctx); err != nil {
			return nil, err
		}
	}
	var closest gjson.Result
	for _, credential := range c.vended.Get("storage-credentials").Array() {
		if prefix := credential.Get("prefix").Str; strings.HasPrefix(location, prefix) && len(prefix) >= len(closest.Get("prefix").Str) {
			closest = credential
		}
	}
	keys := map[string]string{}
	for _, settings := range []gjson.Result{c.defaults, c.vended.Get("config"), closest.Get("config")} {
		for key, value := range settings.Map() {
			if name := hadoopKeys[key]; name != "" {
				keys["fs.s3a."+name] = value.String()
			}
		}
	}
	if keys["fs.s3a.access.key"] != "" {
		keys["fs.s3a.aws.credentials.provider"] = "org.apache.hadoop.fs.s3a.TemporaryAWSCredentialsProvider,org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider"
	}
	return keys, nil
}

func (c *restCatalog) create(ctx context.Context, want *metadata) error {
	_, status, err := c.call(ctx, http.MethodGet, c.namespacePath, nil)
	if status == http.StatusNotFound {
		_, _, err = c.call(ctx, http.MethodPost, func() string { return "" }, object{"namespace": strings.Split(c.Database, ".")})
	}
	properties := maps.Clone(want.Properties)
	properties["format-version"] = strconv.Itoa(want.Version)
	request := object{"name": c.Table, "schema": want.Schemas[0], "partition-spec": want.Specs[0], "properties": properties}
	if want.Location != "" {
		request["location"] = want.Location
	}
	_, status, refusal := c.call(ctx, http.MethodPost, c.tablesPath, request) // another table may have created the namespace
	if status == http.StatusNotFound {
		return cmp.Or(err, refusal)
	} else if status == http.StatusConflict {
		return nil
	}
	return refusal
}

func (c *restCatalog) commit(ctx context.Context, base *metadata, change change) (*metadata, error) {
	current := &base.Current
	if base.Current == noSnapshot {
		current = nil
	}
	requirements := []object{{"type": "assert-table-uuid", "uuid": base.UUID},
		{"type": "assert-ref-snapshot-id", "ref": "main", "snapshot-id": current},
		{"type": "assert-current-schema-id", "current-schema-id": base.SchemaID},
		{"type": "assert-last-assigned-field-id", "last-assigned-field-id": base.LastColumn}}
	var updates []object
	if change.schema != nil && base.hasSchema(change.schema.ID) {
		updates = append(updates, object{"action": "set-current-schema", "schema-id": change.schema.ID})
	} else if change.schema != nil {
		updates = append(updates, object{"action": "add-schema", "schema": change.schema, "last-column-id": change.lastColumn},
			object{"action": "set-current-schema", "schema-id": -1})
	}
	for _, s := range change.snapshots {
		ref := base.mainAt(s.ID)
		ref["action"], ref["ref-name"] = "set-snapshot-ref", "main"
		updates = append(updates, object{"action": "add-snapshot", "snapshot": s}, ref)
	}
	if len(change.expired) > 0 {
		unmoved, err := c.guardRefs(ctx, change.expired)
		if err != nil {
			return nil, err
		}
		requirements = append(requirements, unmoved...)
		updates = append(updates, object{"action": "remove-snapshots", "snapshot-ids": change.expired})
	}
	if len(change.properties) > 0 {
		updates = append(updates, object{"action": "set-properties", "updates": change.properties})
	}
	answer, status, err := c.call(ctx, http.MethodPost, c.tablePath, object{"requirements": requirements, "updates": updates})
	if status == http.StatusConflict {
		return nil, lake.ErrConflict
	} else if err != nil {
		return nil, err
	}
	next, _ := metadataIn(answer) // without it the table is loaded
	return next, nil
}

// guardRefs returns the requirements that no tag or branch moves. A server drops those whose snapshot is removed.
// The protocol cannot forbid a new one, so guardRefs looks at the table again just before the commit.
func (c *restCatalog) guardRefs(ctx context.Context, expired []int64) (requirements []object, _ error) {
	m, err := c.load(ctx)
	if m == nil {
		return nil, cmp.Or(err, lake.ErrConflict)
	}
	named := m.namedSnapshots()
	if slices.ContainsFunc(expired, func(id int64) bool { return named[id] != "" }) {
		return nil, lake.ErrConflict
	}
	for name, ref := range m.Refs {
		if name != "main" {
			requirements = append(requirements, object{"type": "assert-ref-snapshot-id", "ref": name, "snapshot-id": gjson.GetBytes(ref, "snapshot-id").Int()})
		}
	}
	return requirements, nil
}

func (c *restCatalog) drop(ctx context.Context) error {
	_, status, err := c.call(ctx, http.MethodDelete, c.tablePath, nil)
	if status == http.StatusOK || status == http.StatusNoContent || status == http.StatusNotFound {
		return nil
	}
	return err
}

func (c *restCatalog) list(ctx context.Context) (names []string, _ error) {
	for query := ""; ; {
		answer, _, err := c.call(ctx, http.MethodGet, func() string { return c.tablesPath() + query }, nil)
		for _, name := range answer.Get("identifiers.#.name").Array() {
			names = append(names, name.Str)
		}
		next := answer.Get("next-page-token").Str
		if next == "" || err != nil {
			return names, err
		}
		query = "?pageToken=" + escape(next)
	}
}

func (c *restCatalog) close() error {
	if c.client != nil {
		c.client.CloseIdleConnections()
	}
	return nil
}
