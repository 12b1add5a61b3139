package metastore

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// LockHolders returns the transaction of each lock that is held on a table; 0 for a lock without one. A statement
// holds its locks from before it reads until its transaction has ended.
func (c *Client) LockHolders(ctx context.Context, database, name string) ([]int64, error) {
	const state, transaction = 5, 7
	request := thrift.Struct{{ID: 1, Value: database}, {ID: 2, Value: name}}
	r, err := c.call(ctx, "show the locks of "+database+"."+name, method{name: "show_locks"}, thrift.Struct{{ID: 1, Value: request}})
	if err != nil {
		return nil, err
	}
	var holders []int64
	for _, lock := range r.Struct(0).Structs(1) {
		if lock.Int(state) == lockAcquired {
			holders = append(holders, lock.Int(transaction))
		}
	}
	return holders, nil
}

// The values of LockState.
const lockAcquired, lockWaiting = 1, 2

// Lock asks for the exclusive lock of a table, and returns its id. The lock may have to wait: see HoldsLock. It first
// releases the locks of the same agent, which a killed process may have left.
func (c *Client) Lock(ctx context.Context, database, name, agent string) (id int64, _ error) {
	// The server may have stored a request before it has failed. A second one alone would wait behind the first.
	err := repeatRolledBack(ctx, func() (err error) {
		id, err = c.replaceLock(ctx, database, name, agent)
		return err
	})
	return id, err
}

func (c *Client) replaceLock(ctx context.Context, database, name, agent string) (int64, error) {
	const exclusive, tableLevel, noTransaction, agentInfo = 3, 2, 6, 13
	op := "lock table " + database + "." + name
	r, err := c.call(ctx, op, method{name: "show_locks"}, thrift.Struct{{ID: 1, Value: thrift.Struct{{ID: 1, Value: database}, {ID: 2, Value: name}}}})
	for _, lock := range r.Struct(0).Structs(1) {
		if lock.String(agentInfo) == agent && err == nil {
			err = c.Unlock(ctx, lock.Int(1))
		}
	}
	if err != nil {
		return 0, err
	}
	table := thrift.Struct{{ID: 1, Value: int32(exclusive)}, {ID: 2, Value: int32(tableLevel)}, {ID: 3, Value: database}, {ID: 4, Value: name},
		{ID: 6, Value: int32(noTransaction)}}
	host, _ := os.Hostname() // only SHOW LOCKS uses it
	request := thrift.Struct{{ID: 1, Value: &thrift.List{Elem: thrift.TypeStruct, Items: []thrift.Value{table}}},
		{ID: 3, Value: c.o.User}, {ID: 4, Value: host}, {ID: 5, Value: agent}}
	r, err = c.send(ctx, c.o.CallTimeout, op, method{"lock", []string{metaException, metaException}}, thrift.Struct{{ID: 1, Value: request}})
	return r.Struct(0).Int(1), err
}

// HoldsLock reports whether a lock is granted, and renews it. A lock that has expired is an error.
func (c *Client) HoldsLock(ctx context.Context, id int64) (bool, error) {
	m := method{"check_lock", []string{metaException, metaException, noSuchObject}}
	r, err := c.call(ctx, "check a lock", m, thrift.Struct{{ID: 1, Value: thrift.Struct{{ID: 1, Value: id}}}})
	state := r.Struct(0).Int(2)
	if err == nil && state != lockAcquired && state != lockWaiting {
		err = fmt.Errorf("lock %d has the state %d", id, state)
	}
	return state == lockAcquired, err
}

// Unlock releases a lock, which may be gone already.
func (c *Client) Unlock(ctx context.Context, id int64) error {
	_, err := c.call(ctx, "release a lock", method{"unlock", []string{noSuchObject}}, thrift.Struct{{ID: 1, Value: thrift.Struct{{ID: 1, Value: id}}}})
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}
