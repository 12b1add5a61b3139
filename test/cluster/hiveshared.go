package cluster

import (
	"context"
	"testing"
)

// Hive returns the shared Hive of a release. Tests must use unique names for databases or tables. A test that kills or
// pauses it must restart or resume it.
func (s *Shared) Hive(t testing.TB, version HiveVersion) *Hive {
	t.Helper()
	opts := HiveOptions{Version: version}
	if s.HiveOnHadoop {
		opts.DefaultFS = "hdfs://" + s.Hadoop(t).NNAddr
	}
	server := &s.hive4
	if version == Hive3 {
		server = &s.hive3
	}
	h, err := server.get(func(ctx context.Context) (*Hive, error) { return StartHive(ctx, opts) })
	if err != nil {
		t.Fatal(err)
	}
	return h
}
