package metastore

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/metastore/thrift"
)

// Version returns the release of Hive as exactly as the metastore tells it. All releases before 4 call
// themselves 3.0, so a method that Hive 3 has added tells them apart.
func (c *Client) Version(ctx context.Context) (string, error) {
	const op = "get the version"
	r, err := c.call(ctx, op, method{name: "getVersion"}, nil)
	if err != nil || r.String(0) != "3.0" {
		return r.String(0), err
	}
	_, err = c.call(ctx, op, method{"get_metastore_db_uuid", []string{metaException}}, nil)
	if refused, ok := errors.AsType[*thrift.Exception](err); ok && refused.Kind == thrift.ExceptionUnknownMethod {
		return "1 or 2", nil
	}
	return "3", err
}
