package nn

import (
	"context"
	"fmt"
	"io/fs"

	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
)

// Flags of create (CreateFlagProto).
const (
	createNew       = 1
	createOverwrite = 2
	createReplicate = 128 // no erasure coding, whatever the folder's policy
)

// CreateOptions say how a file is made. Replication and BlockSizeBytes are required: see Defaults.
type CreateOptions struct {
	Perm           uint32 // octal mode, before Client.Umask is applied
	Holder         string // lease holder: any text that no other writer uses
	Replication    uint32 // copies of each block, from 1
	BlockSizeBytes int64  // a multiple of 512
	Overwrite      bool   // replace a file that is there; otherwise fs.ErrExist
	CreateParent   bool   // make missing folders; otherwise fs.ErrNotExist
}

// Create makes an empty file open for writing under a lease and returns its status. The caller completes it (see
// Complete), after having written its blocks (see AddBlock). It must encrypt them if the status has an Encryption.
func (c *Client) Create(ctx context.Context, path string, o CreateOptions) (Status, error) {
	flags := uint32(createNew | createReplicate)
	if o.Overwrite {
		flags |= createOverwrite
	}
	req := &pb.CreateRequestProto{
		Src: &path, Masked: perm(o.Perm &^ c.Umask), Unmasked: perm(o.Perm), ClientName: &o.Holder, CreateFlag: &flags, CreateParent: &o.CreateParent,
		Replication: &o.Replication, BlockSize: new(uint64(o.BlockSizeBytes)), CryptoProtocolVersion: []int32{encryptionZones},
	}
	var resp pb.CreateResponseProto
	if err := c.callPath(ctx, "create", path, req, &resp); err != nil {
		return Status{}, err
	}
	if resp.Fs == nil {
		return Status{}, fmt.Errorf("create %s: name node sent no status", path)
	}
	return fromStatus(resp.Fs), nil
}

// CreateEmpty creates and closes an empty file. Exactly one concurrent caller succeeds; the others get fs.ErrExist. It
// creates no parents.
func (c *Client) CreateEmpty(ctx context.Context, path string, o CreateOptions) error {
	o.Overwrite, o.CreateParent = false, false
	s, err := c.Create(ctx, path, o)
	if err != nil {
		return err
	}
	done, err := c.Complete(ctx, Writing{Path: path, Holder: o.Holder, FileID: s.FileID}, nil)
	if err == nil && !done {
		err = fmt.Errorf("complete %s: name node did not close an empty file", path)
	}
	return err
}

// Mkdir makes one folder; Client.Umask applies to mode. A folder that is there already is no error; without createParent a missing parent is
// fs.ErrNotExist.
func (c *Client) Mkdir(ctx context.Context, path string, mode uint32, createParent bool) error {
	var resp pb.MkdirsResponseProto
	req := &pb.MkdirsRequestProto{Src: &path, Masked: perm(mode &^ c.Umask), Unmasked: perm(mode), CreateParent: &createParent}
	if err := c.callPath(ctx, "mkdirs", path, req, &resp); err != nil {
		return err
	}
	if !resp.GetResult() {
		return fmt.Errorf("mkdirs %s: name node refused without a reason", path)
	}
	return nil
}

// Rename moves a file or a folder in one step (rename2). Without overwrite an existing target is fs.ErrExist; with it the
// target must be of the same kind, and an existing folder must be empty.
func (c *Client) Rename(ctx context.Context, from, to string, overwrite bool) error {
	req := &pb.Rename2RequestProto{Src: &from, Dst: &to, OverwriteDest: &overwrite}
	return c.callPath(ctx, "rename2", from+" to "+to, req, &pb.Rename2ResponseProto{})
}

// Delete removes a file, or a folder with all that is in it when recursive. fs.ErrNotExist if there is nothing.
func (c *Client) Delete(ctx context.Context, path string, recursive bool) error {
	var resp pb.DeleteResponseProto
	if err := c.callPath(ctx, "delete", path, &pb.DeleteRequestProto{Src: &path, Recursive: &recursive}, &resp); err != nil {
		return err
	}
	if !resp.GetResult() {
		return fmt.Errorf("delete %s: %w", path, fs.ErrNotExist)
	}
	return nil
}

// SetPermission sets the octal mode and ignores the umask.
func (c *Client) SetPermission(ctx context.Context, path string, mode uint32) error {
	req := &pb.SetPermissionRequestProto{Src: &path, Permission: perm(mode)}
	return c.callPath(ctx, "setPermission", path, req, &pb.SetPermissionResponseProto{})
}

// The values of AclEntryTypeProto and AclEntryScopeProto.
const (
	aclUser, aclGroup, aclOther = 0, 1, 3
	aclAccess, aclDefault       = 0, 1
)

// SetDefaultACL replaces the default ACL of a folder by the three entries of an octal mode. From Hadoop 3, it takes the
// place of the umask for all that is created below the folder.
func (c *Client) SetDefaultACL(ctx context.Context, path string, mode uint32) error {
	req := &pb.SetAclRequestProto{Src: &path, AclSpec: entriesOfMode(mode, aclDefault)}
	return c.callPath(ctx, "setAcl", path, req, &pb.SetAclResponseProto{})
}

func perm(mode uint32) *pb.FsPermissionProto { return &pb.FsPermissionProto{Perm: &mode} }
