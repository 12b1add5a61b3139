package metastore

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// Vendors name their release. Apache's servers are asked in TestDatabase and test/oldcluster.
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
