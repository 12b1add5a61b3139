package cluster

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// HBaseTable is a table of an HBase. Its methods use HBase's Java client, as the superuser.
type HBaseTable struct {
	// Name is the name of the table, with its namespace if it has one.
	Name string

	hbase *HBase
}

// HBaseCell is one version of one value.
type HBaseCell struct {
	Row, Column string // the column is family:qualifier
	Timestamp   int64
	Value       string
}

// Table returns a table that exists.
func (h *HBase) Table(name string) HBaseTable { return HBaseTable{Name: name, hbase: h} }

// CreateTable creates a table with the families a and b, which keep five versions. A region starts at each split key.
func (h *HBase) CreateTable(ctx context.Context, name string, splitKeys ...string) (HBaseTable, error) {
	return h.Table(name), h.do(ctx, "create", append([]string{name}, splitKeys...)...)
}

// CreateLedger creates the table in which weft keeps the ledgers of a namespace, as the manual tells an administrator to.
func (h *HBase) CreateLedger(ctx context.Context, namespace string) error {
	return h.do(ctx, "ledger", namespace+":_weft_ledger")
}

// Put writes cells.
func (t HBaseTable) Put(ctx context.Context, cells ...HBaseCell) error {
	args := []string{t.Name}
	for _, c := range cells {
		args = append(args, c.Row, c.Column, strconv.FormatInt(c.Timestamp, 10), c.Value)
	}
	return t.hbase.do(ctx, "put", args...)
}

// Cells returns all versions of the cells whose row keys have a prefix. They are ordered by row and column, the
// newest version first.
func (t HBaseTable) Cells(ctx context.Context, prefix string) ([]HBaseCell, error) {
	fields, err := t.hbase.runCommand(ctx, "cells", t.Name, prefix)
	if err != nil {
		return nil, err
	}
	var cells []HBaseCell
	for f := range slices.Chunk(fields, 4) {
		timestamp, err := strconv.ParseInt(f[2], 10, 64)
		if err != nil {
			return nil, err
		}
		cells = append(cells, HBaseCell{Row: f[0], Column: f[1], Timestamp: timestamp, Value: f[3]})
	}
	return cells, nil
}

// Regions returns the first row key of each region.
func (t HBaseTable) Regions(ctx context.Context) ([]string, error) {
	return t.hbase.runCommand(ctx, "regions", t.Name)
}

// Alter sets attributes of a family, such as TTL=60.
func (t HBaseTable) Alter(ctx context.Context, family string, attributes ...string) error {
	return t.hbase.do(ctx, "alter", append([]string{t.Name, family}, attributes...)...)
}

// Describe returns the attributes of the table and of its families.
func (t HBaseTable) Describe(ctx context.Context) ([]string, error) {
	return t.hbase.runCommand(ctx, "describe", t.Name)
}

// Split splits a region at a row key, and returns when hbase:meta lists the new regions.
func (t HBaseTable) Split(ctx context.Context, key string) error {
	if err := t.hbase.do(ctx, "split", t.Name, key); err != nil {
		return err
	}
	return Await(ctx, hbaseLimit, "the split of "+t.Name, func(ctx context.Context) error {
		starts, err := t.Regions(ctx)
		if err == nil && !slices.Contains(starts, key) {
			return fmt.Errorf("regions start at %q", starts)
		}
		return err
	})
}

// Merge merges the first two regions.
func (t HBaseTable) Merge(ctx context.Context) error { return t.hbase.do(ctx, "merge", t.Name) }

// MoveToSecond moves all regions to the second region server.
func (t HBaseTable) MoveToSecond(ctx context.Context) error {
	return Await(ctx, hbaseLimit, "the move of "+t.Name, func(ctx context.Context) error { // a region may still be opening
		return t.hbase.do(ctx, "move", t.Name, strconv.Itoa(t.hbase.ports.second))
	})
}

// Flush writes the cells that are in memory to files.
func (t HBaseTable) Flush(ctx context.Context) error { return t.hbase.do(ctx, "flush", t.Name) }

// Truncate deletes all rows.
func (t HBaseTable) Truncate(ctx context.Context) error { return t.hbase.do(ctx, "truncate", t.Name) }

// Disable takes the table offline.
func (t HBaseTable) Disable(ctx context.Context) error { return t.hbase.do(ctx, "disable", t.Name) }

// SetReadOnly makes the table refuse writes.
func (t HBaseTable) SetReadOnly(ctx context.Context) error {
	return t.hbase.do(ctx, "readonly", t.Name)
}

// LimitSpace sets a quota of one byte, which needs hbase.quota.enabled. A table with files refuses writes some seconds later.
func (t HBaseTable) LimitSpace(ctx context.Context) error { return t.hbase.do(ctx, "quota", t.Name) }

// LimitRequests sets a quota of requests per second for a user, which needs hbase.quota.enabled. It binds a moment later.
func (t HBaseTable) LimitRequests(ctx context.Context, user string, n int) error {
	return t.hbase.do(ctx, "throttle", t.Name, user, strconv.Itoa(n))
}

// LimitBatches throttles each batch with more than n rows for one region, as a quota of HBase 2.1 does.
func (t HBaseTable) LimitBatches(ctx context.Context, n int) error {
	return t.hbase.do(ctx, "batches", t.Name, strconv.Itoa(n))
}

// HideAsRanger forbids all users to read a column. HBasePolicies.java says how.
func (t HBaseTable) HideAsRanger(ctx context.Context, column string) error {
	return t.hbase.do(ctx, "hide", t.Name, column)
}

// Grant gives a user permissions, such as "RW". Region servers learn of them a moment later.
func (t HBaseTable) Grant(ctx context.Context, user, letters string) error {
	return t.hbase.do(ctx, "grant", t.Name, user, letters)
}

// Revoke removes permissions of a user.
func (t HBaseTable) Revoke(ctx context.Context, user, letters string) error {
	return t.hbase.do(ctx, "revoke", t.Name, user, letters)
}

func (h *HBase) do(ctx context.Context, command string, args ...string) error {
	_, err := h.runCommand(ctx, command, args...)
	return err
}

// runCommand runs a command of HBaseServers.java.
func (h *HBase) runCommand(ctx context.Context, command string, args ...string) ([]string, error) {
	var body strings.Builder
	for _, arg := range args {
		body.WriteString(base64.StdEncoding.EncodeToString([]byte(arg)) + "\n")
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, fmt.Sprintf("http://127.0.0.1:%d/%s", h.ports.commands, command), strings.NewReader(body.String()))
	if err != nil {
		return nil, err
	}
	request.Close = true // tests count goroutines
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("hbase: %s %s: %s", command, args[0], text)
	}
	var results []string
	for line := range strings.Lines(string(text)) {
		result, err := base64.StdEncoding.DecodeString(line)
		if err != nil {
			return nil, err
		}
		results = append(results, string(result))
	}
	return results, nil
}
