package nn

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
)

// ACLEntry gives permission bits to a user or a group. The entry of the file's own group has no name.
type ACLEntry struct {
	IsGroup bool
	Name    string
	Bits    uint32
}

// ACL returns the entries that decide about access, without those that Status.Perm has. If there are any, the bits for the
// group in Status.Perm are their mask.
func (c *Client) ACL(ctx context.Context, path string) ([]ACLEntry, error) {
	var resp pb.GetAclStatusResponseProto
	if err := c.callPath(ctx, "getAclStatus", path, &pb.GetAclStatusRequestProto{Src: &path}, &resp); err != nil {
		return nil, err
	}
	var entries []ACLEntry
	for _, e := range resp.GetResult().GetEntries() {
		if e.GetScope() == aclAccess && (e.GetType() == aclUser || e.GetType() == aclGroup) {
			entries = append(entries, ACLEntry{IsGroup: e.GetType() == aclGroup, Name: e.GetName(), Bits: uint32(e.GetPermissions())})
		}
	}
	return entries, nil
}

// SetACL replaces the entries that decide about access by those of an octal mode, and by named ones. The NameNode computes
// the mask. A default ACL stays.
func (c *Client) SetACL(ctx context.Context, path string, mode uint32, named []ACLEntry) error {
	req := &pb.SetAclRequestProto{Src: &path, AclSpec: entriesOfMode(mode, aclAccess)}
	for _, e := range named {
		class := int32(aclUser)
		if e.IsGroup {
			class = aclGroup
		}
		req.AclSpec = append(req.AclSpec,
			&pb.AclEntryProto{Type: &class, Scope: proto.Int32(aclAccess), Permissions: new(int32(e.Bits)), Name: &e.Name})
	}
	return c.callPath(ctx, "setAcl", path, req, &pb.SetAclResponseProto{})
}

func entriesOfMode(mode uint32, scope int32) (entries []*pb.AclEntryProto) {
	for i, class := range []int32{aclUser, aclGroup, aclOther} {
		bits := int32(mode >> (6 - 3*i) & 7)
		entries = append(entries, &pb.AclEntryProto{Type: &class, Scope: &scope, Permissions: &bits})
	}
	return entries
}

// SetOwner changes the owner and the group. An empty one stays.
func (c *Client) SetOwner(ctx context.Context, path, owner, group string) error {
	req := &pb.SetOwnerRequestProto{Src: &path}
	if owner != "" {
		req.Username = &owner
	}
	if group != "" {
		req.Groupname = &group
	}
	return c.callPath(ctx, "setOwner", path, req, &pb.SetOwnerResponseProto{})
}
