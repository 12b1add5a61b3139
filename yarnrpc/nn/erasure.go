package nn

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// Policy is an erasure coding policy. A file is cut into cells. A stripe is DataUnits cells in a row and ParityUnits cells
// that are computed from them. The cells with the same index in their stripes form one internal block.
type Policy struct {
	Name                   string
	Codec                  string // "rs", "rs-legacy" or "xor"
	DataUnits, ParityUnits int
	CellBytes              int64
}

// systemPolicies has the policies for which the NameNode sends only the id (SystemErasureCodingPolicies).
var systemPolicies = [...]Policy{
	1: {"RS-6-3-1024k", "rs", 6, 3, 1 << 20},
	2: {"RS-3-2-1024k", "rs", 3, 2, 1 << 20},
	3: {"RS-LEGACY-6-3-1024k", "rs-legacy", 6, 3, 1 << 20},
	4: {"XOR-2-1-1024k", "xor", 2, 1, 1 << 20},
	5: {"RS-10-4-1024k", "rs", 10, 4, 1 << 20},
}

// policyOf converts a policy. An unknown one has only a name.
func policyOf(p *pb.ErasureCodingPolicyProto) Policy {
	if s := p.GetSchema(); p.GetName() != "" {
		return Policy{p.GetName(), s.GetCodecName(), int(s.GetDataUnits()), int(s.GetParityUnits()), int64(p.GetCellSize())}
	}
	if id := p.GetId(); id > 0 && id < uint32(len(systemPolicies)) {
		return systemPolicies[id]
	}
	return Policy{Name: fmt.Sprintf("policy %d", p.GetId())}
}

// InternalBytes returns the length of one internal block of a group (StripedBlockUtil.getInternalBlockLength).
func (p Policy) InternalBytes(groupBytes int64, index int) int64 {
	if index >= p.DataUnits {
		index = 0 // a parity cell is as long as the longest data cell
	}
	stripe := p.CellBytes * int64(p.DataUnits)
	return groupBytes/stripe*p.CellBytes + min(max(groupBytes%stripe-int64(index)*p.CellBytes, 0), p.CellBytes)
}

// BlockGroup is a range of an erasure-coded file.
type BlockGroup struct {
	Offset, Bytes int64 // in the file
	// Blocks has the internal blocks that the NameNode knows, in any order. An index may be missing or occur twice.
	Blocks []InternalBlock
}

// InternalBlock is one block of a group on one DataNode.
type InternalBlock struct {
	Index int // data blocks come before parity blocks
	Block Block
	Node  Node
	Token token.Token
}

// BlockGroups returns the policy of an erasure-coded file, and the block groups of its first size bytes in order.
func (c *Client) BlockGroups(ctx context.Context, path string, size int64) (Policy, []BlockGroup, error) {
	req := &pb.GetBlockLocationsRequestProto{Src: &path, Offset: proto.Uint64(0), Length: new(uint64(size))}
	var resp pb.GetBlockLocationsResponseProto
	if err := c.callPath(ctx, "getBlockLocations", path, req, &resp); err != nil {
		return Policy{}, nil, err
	}
	policy := policyOf(resp.GetLocations().GetEcPolicy())
	if policy.DataUnits <= 0 || policy.CellBytes <= 0 {
		return policy, nil, fmt.Errorf("%s: erasure coding with the unknown %s", path, policy.Name)
	}
	var groups []BlockGroup
	for _, p := range resp.GetLocations().GetBlocks() {
		whole := blockOf(p.GetB())
		if len(p.BlockIndices) != len(p.Locs) || len(p.BlockTokens) != len(p.Locs) {
			return policy, nil, fmt.Errorf("%s: %s has %d nodes, %d indices and %d tokens", path, whole, len(p.Locs), len(p.BlockIndices), len(p.BlockTokens))
		}
		g := BlockGroup{Offset: int64(p.GetOffset()), Bytes: whole.Bytes}
		for i, index := range p.BlockIndices {
			b := InternalBlock{Index: int(index), Block: whole, Node: nodeOf(p.Locs[i]), Token: token.FromProto(p.BlockTokens[i])}
			b.Block.ID += uint64(index)
			b.Block.Bytes = policy.InternalBytes(whole.Bytes, b.Index)
			g.Blocks = append(g.Blocks, b)
		}
		groups = append(groups, g)
	}
	return policy, groups, nil
}
