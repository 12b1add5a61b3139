package hbaseclient

import (
	"context"
	"io"
	"slices"
	"strings"
)

// Tables returns the names of the tables in a namespace, sorted. It reads hbase:meta, which every user may.
func (c *Client) Tables(ctx context.Context, namespace string) ([]string, error) {
	scanner := c.Scan(Scan{Table: metaTable, Columns: []Column{regionInfoColumn}, MaxRowBytes: answerBytes})
	defer scanner.Close(ctx)
	var names []string
	for {
		row, err := scanner.Next(ctx)
		if err == io.EOF {
			slices.Sort(names)
			return slices.Compact(names), nil
		}
		if err != nil {
			return nil, err
		}
		text, _, _ := strings.Cut(string(row.Key), ",")
		if t, err := ParseTable(text); err == nil && t.namespace == namespace {
			names = append(names, t.name)
		}
	}
}
