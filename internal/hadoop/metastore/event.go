package metastore

import (
	"context"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// FireInsert adds an INSERT event to the notification log. Impala then lists the files of the partition again.
// A table without partitions has no values.
func (c *Client) FireInsert(ctx context.Context, t *Table, values []string, replaces bool) error {
	// The list of files is required. It is field 1 before Hive 3, and field 2 since. A server skips a field of another type.
	insert := thrift.Struct{{ID: 1, Value: replaces}, {ID: 1, Value: thrift.Strings()}, {ID: 2, Value: thrift.Strings()}}
	request := thrift.Struct{{ID: 1, Value: true}, {ID: 2, Value: thrift.Struct{{ID: 1, Value: insert}}}, {ID: 3, Value: t.Database}, {ID: 4, Value: t.Name}}
	if len(values) > 0 {
		request = request.With(5, thrift.Strings(values...))
	}
	_, err := c.call(ctx, "send an INSERT event for "+t.String(), method{name: "fire_listener_event"}, thrift.Struct{{ID: 1, Value: request}})
	return err
}
