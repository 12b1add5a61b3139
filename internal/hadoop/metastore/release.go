package metastore

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// unnamedRelease is what every server of Apache Hive before 4 gives as its version.
const unnamedRelease = "3.0"

// Release returns the major release of Hive that the server belongs to. It returns 2 also for Apache Hive 3, which does
// not name its release. CDP is 3, although its tables have the fields of Hive 4.
func (c *Client) Release(ctx context.Context) (int, error) {
	const op = "get the release of the metastore"
	r, err := c.call(ctx, op, method{name: "getVersion"}, nil)
	if err != nil && !isRefusal(err) {
		return 0, err
	}
	major, _, _ := strings.Cut(r.String(0), ".")
	if release, err := strconv.Atoi(major); err == nil && r.String(0) != unnamedRelease {
		return release, nil
	}
	// Hive 2.0 added this method. It does nothing for an empty list of files.
	noFiles := thrift.Struct{{ID: 1, Value: &thrift.List{Elem: thrift.TypeI64}}}
	switch _, err = c.call(ctx, op, method{name: "get_file_metadata"}, thrift.Struct{{ID: 1, Value: noFiles}}); {
	case lacksMethod(err):
		return 1, nil
	case err != nil && !isRefusal(err):
		return 0, err
	}
	return 2, nil
}

// Version returns the release of Hive as exactly as the metastore tells it. All releases before 4 call
// themselves 3.0, so a method that Hive 3 has added tells them apart.
func (c *Client) Version(ctx context.Context) (string, error) {
	const op = "get the version"
	r, err := c.call(ctx, op, method{name: "getVersion"}, nil)
	if err != nil || r.String(0) != unnamedRelease {
		return r.String(0), err
	}
	_, err = c.call(ctx, op, method{"get_metastore_db_uuid", []string{metaException}}, nil)
	if lacksMethod(err) {
		return "1 or 2", nil
	}
	return "3", err
}

// isRefusal reports whether the server has answered a call with an exception that the method does not declare.
func isRefusal(err error) bool {
	var refused *thrift.Exception
	return errors.As(err, &refused)
}

// lacksMethod reports whether the server does not know the method that was called.
func lacksMethod(err error) bool {
	var refused *thrift.Exception
	return errors.As(err, &refused) && refused.Kind == thrift.ExceptionUnknownMethod
}
