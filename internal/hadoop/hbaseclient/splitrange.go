package hbaseclient

import (
	"bytes"
	"context"
	"math/big"
	"slices"

	"github.com/tsuna/gohbase/pb"
)

// Cut divides a range of keys into about want ranges, and into at least one for each region. Larger regions get more.
// The ranges cover all keys once, whatever becomes of the regions.
func (c *Client) Cut(ctx context.Context, table Table, keys Range, want int) ([]Range, error) {
	regions, err := c.Regions(ctx, table, keys)
	if err != nil {
		return nil, err
	}
	weights, total := c.weigh(ctx, regions)
	var ranges []Range
	for i, r := range regions {
		rest := keys.Intersect(r.Range)
		var cuts [][]byte
		if parts := (weights[i]*want + total/2) / total; parts > 1 {
			err := c.askRegion(ctx, "divide", table, rest.Start, func(r *Region) (err error) {
				cuts, err = c.cutRegion(ctx, r, rest.Intersect(r.Range), parts)
				return err
			})
			if err != nil {
				return nil, err
			}
		}
		for _, cut := range cuts {
			if rest.contains(cut) && !bytes.Equal(cut, rest.Start) {
				ranges, rest.Start = append(ranges, Range{rest.Start, cut}), cut
			}
		}
		ranges, keys = append(ranges, rest), keys.behind(rest)
	}
	return ranges, nil
}

// weigh estimates the size of each region in MiB, and their sum. A region counts as small if its
// server reports no size, as in HBase 1.
func (c *Client) weigh(ctx context.Context, regions []*Region) (weights []int, total int) {
	sizes, asked := map[string]int{}, map[string]bool{}
	for _, r := range regions {
		if !asked[r.server] {
			asked[r.server] = true
			c.addSizes(ctx, r, sizes)
		}
		weight := max(sizes[string(r.name)], 1)
		weights, total = append(weights, weight), total+weight
	}
	return weights, total
}

// addSizes asks the server of r for the sizes of all its regions of the same table.
func (c *Client) addSizes(ctx context.Context, r *Region, sizes map[string]int) {
	var request, response pb.EmptyMsg
	request.ProtoReflect().SetUnknown(appendField(nil, 1, r.table.encoded()))
	if _, err := c.send(ctx, endpoint{r.server, "AdminService"}, call{method: "GetRegionLoad", request: &request, response: &response}); err != nil {
		return
	}
	for _, encoded := range fields(response.ProtoReflect().GetUnknown(), 1) {
		var load pb.RegionLoad
		if unmarshal(encoded, &load) == nil {
			sizes[string(load.RegionSpecifier.GetValue())] = int(load.GetStoreUncompressedSize_MB()) + int(load.GetMemstoreSize_MB())
		}
	}
}

// span has the first and the last key of some rows. HBase has no statistics of keys, so the distance of the two stands
// for the number of rows.
type span struct {
	first, last []byte
	width       *big.Int
}

// comparedBytes is how much of a key counts for its distance to another one.
const comparedBytes = 256

func numberOf(key []byte) *big.Int {
	padded := make([]byte, comparedBytes)
	copy(padded, key)
	return new(big.Int).SetBytes(padded)
}

func newSpan(first, last []byte) span {
	return span{first, last, new(big.Int).Sub(numberOf(last), numberOf(first))}
}

// middle returns the key halfway between the first and the last one.
func (s span) middle() []byte {
	sum := new(big.Int).Add(numberOf(s.first), numberOf(s.last))
	return sum.Rsh(sum, 1).FillBytes(make([]byte, comparedBytes))
}

// cutRegion returns the ascending keys that divide keys of one region into parts. It halves the widest span again and
// again. Both halves shrink to the rows that exist, so unused keys make no empty parts.
func (c *Client) cutRegion(ctx context.Context, r *Region, keys Range, parts int) ([][]byte, error) {
	end := keys.Stop
	if bytes.Equal(end, r.Stop) {
		end = nil
	}
	first, last, err := c.nearestKeys(ctx, r, keys.Start, end)
	if err != nil || first == nil || last == nil {
		return nil, err
	}
	spans := []span{newSpan(first, last)}
	for len(spans) < parts {
		widest := 0
		for i, s := range spans {
			if s.width.Cmp(spans[widest].width) > 0 {
				widest = i
			}
		}
		s := spans[widest]
		if s.width.Cmp(big.NewInt(1)) <= 0 {
			break
		}
		above, below, err := c.nearestKeys(ctx, r, s.middle(), s.middle())
		if err != nil {
			return nil, err
		}
		if above == nil || below == nil { // rows were deleted meanwhile
			break
		}
		spans = slices.Replace(spans, widest, widest+1, newSpan(s.first, below), newSpan(above, s.last))
	}
	var cuts [][]byte
	for _, s := range spans[1:] {
		cuts = append(cuts, s.first)
	}
	return cuts, nil
}

// nearestKeys returns the first key of a region from one key upwards, and the first one from another key downwards; nil if there is none.
func (c *Client) nearestKeys(ctx context.Context, r *Region, upFrom, downFrom []byte) (above, below []byte, err error) {
	var found [2][]byte
	for i, from := range [][]byte{upFrom, downFrom} {
		rows, err := c.firstRows(ctx, r, &pb.Scan{StartRow: from, Reversed: new(i == 1),
			Filter: &pb.Filter{Name: new("org.apache.hadoop.hbase.filter.FirstKeyOnlyFilter")}}, 1)
		if err != nil {
			return nil, nil, err
		}
		if len(rows) > 0 {
			found[i] = bytes.Clone(rows[0].Key)
		}
	}
	return found[0], found[1], nil
}
