package hbaseclient

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sort"

	"github.com/tsuna/gohbase/pb"
)

// Region is a range of a table that one server serves.
type Region struct {
	Range
	table  Table
	name   []byte
	server string // host:port
}

func (r *Region) endpoint() endpoint { return endpoint{r.server, "ClientService"} }

func (r *Region) specifier() *pb.RegionSpecifier {
	return &pb.RegionSpecifier{Type: pb.RegionSpecifier_REGION_NAME.Enum(), Value: r.name}
}

// The columns of hbase:meta. The row key of a region is "table,first key,time of creation.hash."; that of a table is its name.
const (
	regionInfoColumn Column = "\x04inforegioninfo"
	serverColumn     Column = "\x04infoserver"
	tableStateColumn Column = "\x05tablestate"
)

// locate returns the region of a row key. The answer may be out of date; the server then refuses the call.
func (c *Client) locate(ctx context.Context, table Table, key []byte) (*Region, error) {
	if table == metaTable {
		return c.metaRegion(ctx)
	}
	known := c.regions[table]
	i := sort.Search(len(known), func(i int) bool { return bytes.Compare(known[i].Start, key) > 0 })
	if i > 0 && known[i-1].contains(key) {
		return known[i-1], nil
	}
	r, err := c.lookUp(ctx, table, key)
	if err != nil {
		return nil, err
	}
	known = slices.DeleteFunc(known, func(old *Region) bool { return !old.Intersect(r.Range).IsEmpty() })
	i = sort.Search(len(known), func(i int) bool { return bytes.Compare(known[i].Start, key) > 0 })
	c.regions[table] = slices.Insert(known, i, r)
	return r, nil
}

// forget removes a region from those that are known.
func (c *Client) forget(r *Region) {
	if r.table == metaTable {
		c.meta = nil
	} else {
		c.regions[r.table] = slices.DeleteFunc(c.regions[r.table], func(known *Region) bool { return known == r })
	}
}

// lookUp reads hbase:meta backwards from a row key.
func (c *Client) lookUp(ctx context.Context, table Table, key []byte) (*Region, error) {
	meta, err := c.metaRegion(ctx)
	if err != nil {
		return nil, err
	}
	const newest = ",99999999999999"
	from := append([]byte(table.String()+","), key...)
	from = append(from[:min(len(from), MaxKeyBytes-len(newest))], newest...)
	scan := &pb.Scan{StartRow: from, StopRow: []byte(table.String() + ",,"), Reversed: new(true), Column: columnsOf([]Column{regionInfoColumn, serverColumn})}
	for _, count := range []uint32{1, 100} { // regions that were split stay listed for a while
		rows, err := c.firstRows(ctx, meta, scan, count)
		if err != nil {
			return nil, err
		}
		if len(rows) == 0 {
			return nil, errNoTable
		}
		for _, row := range rows {
			r, err := regionOf(table, row)
			if err != nil || r != nil && r.contains(key) {
				return r, err
			}
		}
	}
	return nil, &exception{notServing, fmt.Sprintf("no region is open for the row key %.80q", key)}
}

// regionOf reads a row of hbase:meta. It returns nil for a region that was split or has no server yet.
func regionOf(table Table, row Row) (*Region, error) {
	r := &Region{table: table, name: bytes.Clone(row.Key)}
	var info pb.RegionInfo
	for _, cell := range row.Cells {
		if Column(cell.Column) == serverColumn {
			r.server = string(cell.Value)
		} else if err := decodeStored(cell.Value, &info); err != nil {
			return nil, err
		}
	}
	if info.RegionId == nil || info.GetSplit() || r.server == "" {
		return nil, nil
	}
	r.Range = Range{info.StartKey, info.EndKey}
	return r, nil
}

// Regions returns the regions that have keys of a range, in their order.
func (c *Client) Regions(ctx context.Context, table Table, keys Range) ([]*Region, error) {
	var all []*Region
	for !keys.IsEmpty() {
		err := c.insist(ctx, "list the regions of", table, func() error {
			r, err := c.lookUp(ctx, table, keys.Start)
			if err == nil {
				all, keys = append(all, r), keys.behind(r.Range)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// isDisabled says that hbase:meta lists the table as disabled. HBase 1 does not list it there.
func (c *Client) isDisabled(ctx context.Context, table Table) bool {
	meta, err := c.metaRegion(ctx)
	if err != nil {
		return false
	}
	cells, err := c.get(ctx, meta, []byte(table.String()), tableStateColumn)
	const disabled = "\x08\x01" // the message TableState
	return err == nil && len(cells) == 1 && string(cells[0].Value) == disabled
}

func (c *Client) get(ctx context.Context, r *Region, key []byte, columns ...Column) ([]*pb.Cell, error) {
	var response pb.GetResponse
	_, err := c.sendTo(ctx, r, call{method: "Get", response: &response,
		request: &pb.GetRequest{Region: r.specifier(), Get: &pb.Get{Row: key, Column: columnsOf(columns)}}})
	return response.GetResult().GetCell(), err
}

func columnsOf(columns []Column) []*pb.Column {
	var named, families []*pb.Column
	for _, c := range columns {
		if c.IsFamily() {
			families = append(families, &pb.Column{Family: []byte(c.Family())})
		} else {
			named = append(named, &pb.Column{Family: []byte(c.Family()), Qualifier: [][]byte{[]byte(c.Qualifier())}})
		}
	}
	return append(named, families...) // for a server, a family replaces its columns that come before it
}
