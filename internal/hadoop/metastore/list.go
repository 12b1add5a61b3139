package metastore

import (
	"context"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// TableKinds returns the Kind of each table of a database, by its name. A missing database has none. The server
// takes * and | in the name of the database for a pattern.
func (c *Client) TableKinds(ctx context.Context, database string) (map[string]string, error) {
	r, err := c.call(ctx, "list the tables of "+database, method{"get_table_meta", []string{metaException}},
		thrift.Struct{{ID: 1, Value: database}, {ID: 2, Value: "*"}, {ID: 3, Value: thrift.Strings()}})
	kinds := make(map[string]string)
	for _, t := range r.Structs(0) {
		if t.String(1) == database {
			kinds[t.String(2)] = t.String(3)
		}
	}
	return kinds, err
}
