package elasticsearch

import (
	"context"
	"fmt"
	"net/http"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// version says which server answers, and so which calls it has.
type version struct {
	name         string // "OpenSearch 2.19.1"
	openSearch   bool
	major, minor int
}

func (v *version) atLeast(major, minor int) bool {
	return v.major > major || v.major == major && v.minor >= minor
}

// hasTypes says that paths and mappings contain a mapping type.
func (v *version) hasTypes() bool { return !v.openSearch && v.major == 6 }

// hasWriteIndex says that an alias can have is_write_index.
func (v *version) hasWriteIndex() bool { return v.openSearch || v.atLeast(6, 4) }

// defaultType is the mapping type of a new index. Before 6.2 no type may begin with an underscore.
func (v *version) defaultType() string {
	if v.hasTypes() && v.minor < 2 {
		return "doc"
	}
	return "_doc"
}

// retryKey is the key of a bulk action for the number of tries after a conflict.
func (v *version) retryKey() string {
	if v != nil && v.hasTypes() && v.minor == 0 {
		return "_retry_on_conflict"
	}
	return "retry_on_conflict"
}

func (v *version) hasComposableTemplates() bool { return v.openSearch || v.atLeast(7, 9) }

// hasPointInTime reports whether search_after in a point in time skips the documents of
// earlier pages. In older versions each page scans the whole shard.
func (v *version) hasPointInTime() bool {
	if v.openSearch {
		return v.atLeast(2, 12)
	}
	return v.atLeast(7, 16)
}

// connect asks for the version, once.
func (c *client) connect(ctx context.Context) error {
	if c.version != nil {
		return nil
	}
	const op = "connect to the cluster"
	answer, err := c.call(ctx, op, "GET", "/", nil)
	number := answer.Get("version.number").Str
	switch statusOf(err) {
	case http.StatusForbidden: // the calls of 7.0 work on all later servers
		c.version = &version{name: "a server that hides its version from this user", major: 7}
		return nil
	case http.StatusMethodNotAllowed: // the start page is a module since Elasticsearch 8
		answer, err = c.call(ctx, op, "GET", "/_nodes/_local?filter_path=nodes.*.version", nil)
		number = answer.Get("nodes.*.version").Str
	}
	if err != nil {
		return fault.Connecting(err)
	}
	v := &version{name: "Elasticsearch " + number, openSearch: answer.Get("version.distribution").Str == "opensearch"}
	if _, err := fmt.Sscanf(number, "%d.%d", &v.major, &v.minor); err != nil {
		return fault.Connecting(classify(op, errOtherServer))
	}
	supported := v.major >= 6 && v.major <= 9
	if v.openSearch {
		v.name, supported = "OpenSearch "+number, v.major <= 3
	}
	if !supported {
		return fault.Fatal(plugins.ReasonConfig, "weft supports Elasticsearch 6 to 9 and OpenSearch 1 to 3", "%s is not supported", v.name)
	}
	c.version = v
	return nil
}
