package metastore

import (
	"context"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// LockHolders returns the transaction of each lock that is held on a table; 0 for a lock without one. A statement
// holds its locks from before it reads until its transaction has ended.
func (c *Client) LockHolders(ctx context.Context, database, name string) ([]int64, error) {
	const state, transaction, acquired = 5, 7, 1
	request := thrift.Struct{{ID: 1, Value: database}, {ID: 2, Value: name}}
	r, err := c.call(ctx, "show the locks of "+database+"."+name, method{name: "show_locks"}, thrift.Struct{{ID: 1, Value: request}})
	if err != nil {
		return nil, err
	}
	var holders []int64
	for _, lock := range r.Struct(0).Structs(1) {
		if lock.Int(state) == acquired {
			holders = append(holders, lock.Int(transaction))
		}
	}
	return holders, nil
}
