package fsys

import (
	"cmp"
	"context"
	"io/fs"
	"slices"
)

// Rights say who may use a file or a folder.
type Rights struct {
	// Owner and Group are names in HDFS, and numbers on a local disk.
	Owner, Group string
	// Mode has the permission bits and fs.ModeSticky. Its bits for the group are those of Group, and not the mask of an ACL.
	Mode fs.FileMode
	// Named are the further users and groups of the ACL, with the mask applied. The users come first, each kind sorted by name.
	Named []NamedRight
}

// NamedRight is an entry of an ACL.
type NamedRight struct {
	IsGroup bool
	Name    string
	// Bits has 4 to read or list, 2 to write, and 1 to enter.
	Bits fs.FileMode
}

// RightsKeeper is implemented by back ends with owners and ACLs. Use [RightsOf], [SetOwner] and [SetRights].
type RightsKeeper interface {
	// Rights describes a file or a folder.
	Rights(ctx context.Context, name string) (Rights, error)
	OwnerSetter
	// SetRights sets Mode and Named. The umask does not apply, and a default ACL stays. It follows no link at name.
	SetRights(ctx context.Context, name string, r Rights) error
}

// OwnerSetter is implemented by back ends with owners or groups. Use [SetOwner].
type OwnerSetter interface {
	// SetOwner changes the owner and the group. An empty one stays. A RightsKeeper follows no link at name.
	SetOwner(ctx context.Context, name, owner, group string) error
}

// RightsOf returns ErrUnsupported if the back end has no owners.
func RightsOf(ctx context.Context, f FS, name string) (Rights, error) {
	if k, ok := f.(RightsKeeper); ok {
		return k.Rights(ctx, name)
	}
	return Rights{}, ErrUnsupported
}

// SetOwner returns ErrUnsupported if the back end has no owners.
func SetOwner(ctx context.Context, f FS, name, owner, group string) error {
	if k, ok := f.(OwnerSetter); ok {
		return k.SetOwner(ctx, name, owner, group)
	}
	return ErrUnsupported
}

// SetRights returns ErrUnsupported if the back end has no owners.
func SetRights(ctx context.Context, f FS, name string, r Rights) error {
	if k, ok := f.(RightsKeeper); ok {
		return k.SetRights(ctx, name, r)
	}
	return ErrUnsupported
}

// Equal compares all fields.
func (r Rights) Equal(other Rights) bool {
	return r.Owner == other.Owner && r.Group == other.Group && r.Mode == other.Mode && slices.Equal(r.Named, other.Named)
}

// Mask returns the bits that Group and the Named entries have together.
func (r Rights) Mask() fs.FileMode {
	mask := r.Mode >> 3 & 7
	for _, n := range r.Named {
		mask |= n.Bits
	}
	return mask
}

// With adds bits to an entry of the ACL.
func (r Rights) With(added NamedRight) Rights {
	r.Named = slices.Clone(r.Named)
	at, isThere := slices.BinarySearchFunc(r.Named, added, func(a, b NamedRight) int {
		switch {
		case a.IsGroup == b.IsGroup:
			return cmp.Compare(a.Name, b.Name)
		case a.IsGroup:
			return 1
		}
		return -1
	})
	if isThere {
		r.Named[at].Bits |= added.Bits
	} else {
		r.Named = slices.Insert(r.Named, at, added)
	}
	return r
}

// Map changes the bits of the group, of the Named entries and of all others. The owner gets all bits.
func (r Rights) Map(change func(bits fs.FileMode) fs.FileMode) Rights {
	r.Mode = r.Mode&fs.ModeSticky | 0o700 | change(r.Mode>>3&7)<<3 | change(r.Mode&7)
	r.Named = slices.Clone(r.Named)
	for i, n := range r.Named {
		r.Named[i].Bits = change(n.Bits)
	}
	return r
}

// MayWrite reports whether the bits of one user or group allow to create files in a folder.
func MayWrite(bits fs.FileMode) bool { return bits&WriteAndEnter == WriteAndEnter }

// OnlyWriters gives all bits to those who may write the folder, and none to the rest.
func (r Rights) OnlyWriters() Rights {
	return r.Map(func(bits fs.FileMode) fs.FileMode {
		if MayWrite(bits) {
			return 7
		}
		return 0
	})
}

// HasOtherWriters reports whether anybody but the owner may write the folder.
func (r Rights) HasOtherWriters() bool {
	writers := r.OnlyWriters()
	return writers.Mask() != 0 || writers.Mode&7 != 0
}

// IsShared reports whether several users may write the folder, and may remove each other's files in it.
func (r Rights) IsShared() bool { return r.HasOtherWriters() && r.Mode&fs.ModeSticky == 0 }

// For returns the same rights for a folder with another owner or group. The ones that they replace become Named entries.
func (r Rights) For(owner, group string) Rights {
	if owner != r.Owner {
		r = r.With(NamedRight{Name: r.Owner, Bits: r.Mode >> 6 & 7})
	}
	if ofGroup, ofOthers := r.Mode>>3&7, r.Mode&7; group != r.Group && ofGroup != ofOthers {
		r = r.With(NamedRight{IsGroup: true, Name: r.Group, Bits: ofGroup})
		r.Mode = r.Mode&^0o070 | (ofGroup&ofOthers)<<3
	}
	r.Owner = owner
	r.Group = group
	return r
}
