package hbaseclient

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	"github.com/tsuna/gohbase/pb"
)

// The checks do not ask the master for the description of a table, because only its administrators may see that.

// probeKey is the smallest row key.
var probeKey = []byte{0}

// CheckRead returns an error unless the table is online, has the families, and the user may read the columns.
func (c *Client) CheckRead(ctx context.Context, table Table, columns []Column) error {
	probe := columnProbe{columns}
	return c.askRegion(ctx, "read", table, probeKey, func(r *Region) error {
		if err := c.checkFamilies(ctx, r, columns); err != nil {
			return err
		}
		if len(columns) == 0 {
			if _, err := c.get(ctx, r, probeKey); err != nil {
				return err
			}
		}
		if err := probe.run(ctx, c, r); err != nil {
			return err
		}
		return c.checkPermission(ctx, r, actionRead, columns)
	})
}

// CheckWrite returns an error unless the table is online, has the families and takes rows, and the user may write the
// columns. It changes nothing.
func (c *Client) CheckWrite(ctx context.Context, table Table, columns []Column) error {
	return c.askRegion(ctx, "write", table, probeKey, func(r *Region) error {
		if err := c.checkFamilies(ctx, r, columns); err != nil {
			return err
		}
		if err := c.checkPermission(ctx, r, actionWrite, columns); err != nil || len(columns) == 0 {
			return err
		}
		if err := c.putNothing(ctx, r, columns[0]); !isException(err, accessDenied) { // it needs the permission to read, too
			return err
		}
		return nil
	})
}

// CheckTruncate returns an error unless the user may truncate the table.
func (c *Client) CheckTruncate(ctx context.Context, table Table) error {
	return c.askRegion(ctx, "truncate", table, probeKey, func(r *Region) error {
		if err := c.checkPermission(ctx, r, actionAdmin, nil); !isException(err, accessDenied) {
			return err
		}
		return c.checkPermission(ctx, r, actionCreate, nil)
	})
}

// checkFamilies works without permissions: a server looks at the families of a Get first.
func (c *Client) checkFamilies(ctx context.Context, r *Region, columns []Column) error {
	seen := map[string]bool{}
	for _, column := range columns {
		if seen[column.Family()] {
			continue
		}
		seen[column.Family()] = true
		_, err := c.get(ctx, r, probeKey, column)
		if isException(err, noFamily) {
			return &exception{noFamily, fmt.Sprintf("the table has no family %q for column %s", column.Family(), column)}
		}
		if err != nil && !isException(err, accessDenied) {
			return err
		}
	}
	return nil
}

// Values of Permission.Action in AccessControl.proto.
const (
	actionRead   = 0
	actionWrite  = 1
	actionCreate = 3
	actionAdmin  = 4
)

// checkPermission asks HBase's AccessController about columns, or without any about the whole table.
func (c *Client) checkPermission(ctx context.Context, r *Region, action uint64, columns []Column) error {
	if c.noAccessControl {
		return nil
	}
	var request []byte
	add := func(scope []byte) {
		const ofTable = 3
		tablePermission := appendNumber(appendField(scope, 1, r.table.encoded()), 4, action)
		request = appendField(request, 1, appendField(appendNumber(nil, 1, ofTable), 4, tablePermission))
	}
	for _, column := range columns {
		scope := appendField(nil, 2, []byte(column.Family()))
		if !column.IsFamily() {
			scope = appendField(scope, 3, []byte(column.Qualifier()))
		}
		add(scope)
	}
	if len(columns) == 0 {
		add(nil)
	}
	_, err := c.callCoprocessor(ctx, r, "AccessControlService", "CheckPermissions", request)
	thrown, answered := errors.AsType[*exception](err)
	if !answered || slices.Contains([]string{accessDenied, notServing, regionMoved}, thrown.class) {
		return err
	}
	c.noAccessControl = thrown.class == noService
	return nil // many clusters have no such service, or another one that does not answer this question
}

// putNothing sends a Put under a condition that is false. A table that is read-only or over its quota refuses it anyway.
func (c *Client) putNothing(ctx context.Context, r *Region, column Column) error {
	family, qualifier := []byte(column.Family()), []byte(column.Qualifier())
	unique := &pb.Comparator{Name: new("org.apache.hadoop.hbase.filter.BinaryComparator"),
		SerializedComparator: appendField(nil, 1, appendField(nil, 1, []byte(rand.Text())))}
	_, err := c.sendTo(ctx, r, call{method: "Mutate", response: new(pb.MutateResponse), request: &pb.MutateRequest{
		Region:    r.specifier(),
		Condition: &pb.Condition{Row: probeKey, Family: family, Qualifier: qualifier, CompareType: pb.CompareType_EQUAL.Enum(), Comparator: unique},
		Mutation: &pb.MutationProto{Row: probeKey, MutateType: pb.MutationProto_PUT.Enum(), ColumnValue: []*pb.MutationProto_ColumnValue{
			{Family: family, QualifierValue: []*pb.MutationProto_ColumnValue_QualifierValue{{Qualifier: qualifier, Value: []byte{}}}}}},
	}})
	return err
}
