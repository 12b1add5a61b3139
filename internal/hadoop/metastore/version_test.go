package metastore

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// Vendors name their release. Apache's servers are asked in TestDatabase and test/clusters/oldcluster.
func TestReleaseOfVendors(t *testing.T) {
	for version, want := range map[string]int{"3.1.3000.7.1.9.0-387": 3, "2.1.1-cdh6.3.2": 2} {
		c := open(t, "thrift://"+fake(t, func(string, thrift.Struct) (thrift.Struct, *thrift.Exception) {
			return thrift.Struct{{ID: 0, Value: version}}, nil
		}))
		if got, err := c.Release(t.Context()); got != want || err != nil {
			t.Errorf("%s is release %d, want %d: %v", version, got, want, err)
		}
	}
}

// Apache's servers before 4 all call themselves 3.0.
func TestVersionFollowsFromTheMethods(t *testing.T) {
	for _, tt := range []struct {
		methods []string
		want    string
	}{
		{nil, "1"},
		{[]string{"get_metastore_db_uuid"}, "1"},
		{[]string{"get_file_metadata"}, "2"},
		{[]string{"get_file_metadata", "get_metastore_db_uuid"}, "3"},
	} {
		c := open(t, "thrift://"+fake(t, func(method string, _ thrift.Struct) (thrift.Struct, *thrift.Exception) {
			if method != "getVersion" && !slices.Contains(tt.methods, method) {
				return nil, &thrift.Exception{Kind: thrift.ExceptionUnknownMethod}
			}
			return thrift.Struct{{ID: 0, Value: unnamedRelease}}, nil
		}))
		if got, err := c.Version(t.Context()); got != tt.want || err != nil {
			t.Errorf("a server with %v has version %q, want %q: %v", tt.methods, got, tt.want, err)
		}
	}
}
