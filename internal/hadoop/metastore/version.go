package metastore

import (
	"context"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// unnamedRelease is what every server of Apache Hive before 4 gives as its version.
const unnamedRelease = "3.0"

// Version returns the release of Hive as exactly as the metastore tells it: "3.1.3000.7.1.9.0-387", or only "2".
// It asks the server only once.
func (c *Client) Version(ctx context.Context) (string, error) {
	if known := c.version.Load(); known != nil {
		return *known, nil
	}
	version, err := c.askVersion(ctx)
	if err == nil {
		c.version.Store(&version)
	}
	return version, err
}

func (c *Client) askVersion(ctx context.Context) (string, error) {
	const op = "get the release of the metastore"
	r, err := c.call(ctx, op, method{name: "getVersion"}, nil)
	if err != nil && !isRefusal(err) {
		return "", err
	}
	if named := r.String(0); named != unnamedRelease && majorOf(named) > 0 {
		return named, nil
	}
	// The older method is tried first, because CDH has added newer ones to Hive 1. Neither changes anything.
	noFiles := thrift.Struct{{ID: 1, Value: &thrift.List{Elem: thrift.TypeI64}}}
	for _, probe := range []struct {
		method, lackedBy string
		args             thrift.Struct
	}{{"get_file_metadata", "1", thrift.Struct{{ID: 1, Value: noFiles}}}, {"get_metastore_db_uuid", "2", nil}} {
		r, err := c.call(ctx, op, method{name: probe.method}, probe.args)
		if lacksMethod(err) {
			return probe.lackedBy, nil
		}
		if err != nil && !r.Has(1) && !isRefusal(err) { // an exception also shows that the server has the method
			return "", err
		}
	}
	return "3", nil
}

// Release returns the first number of Version. CDP is 3, although its tables have the fields of Hive 4.
func (c *Client) Release(ctx context.Context) (int, error) {
	version, err := c.Version(ctx)
	return majorOf(version), err
}

// noteJSONRules sets Storage.HasJSONOfHive41. Only a storage with JSON costs a call.
func (c *Client) noteJSONRules(ctx context.Context, s *Storage) error {
	if !strings.HasSuffix(s.Serializer, ".JsonSerDe") {
		return nil
	}
	version, err := c.Version(ctx)
	s.HasJSONOfHive41 = majorOf(version) >= 4 && !strings.HasPrefix(version, "4.0")
	return err
}

// majorOf returns 0 if a version does not begin with a number.
func majorOf(version string) int {
	major, _, _ := strings.Cut(version, ".")
	n, _ := strconv.Atoi(major)
	return n
}
