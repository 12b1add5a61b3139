package filetarget

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// A new file gets the mode, the group and the ACL of the file that it replaces. If it has another name, it gets what all
// replaced files of its folder have in common. That happens while the commit is planned, so the file is still hidden.
// Until then the folder of the run is closed to those who may not read the old files.
//
// The listings of HDFS and SFTP have all that is needed, unless a file has an ACL. So equal rights cost no request.

const (
	ownerReads, groupReads, othersRead fs.FileMode = 0o400, 0o040, 0o004
	groupBits, othersBits              fs.FileMode = 0o070, 0o007
	groupEnters, othersEnter           fs.FileMode = 0o010, 0o001
)

// umaskKey is the key of Hadoop by which a job chooses the permissions of its files.
const umaskKey = "fs.permissions.umask-mode"

// listedRights is the part of a file's description that is about its rights.
func listedRights(f fsys.Info) fsys.Info {
	return fsys.Info{Perm: f.Perm, Owner: f.Owner, Group: f.Group, HasACL: f.HasACL}
}

// isComplete reports whether a description has all rights of its file. That of a local disk never has.
func isComplete(f fsys.Info) bool { return f.Group != "" && !f.HasACL }

// rightsOf returns the rights of a file or a folder that listed describes.
func (t *Target) rightsOf(ctx context.Context, name string, listed fsys.Info) (fsys.Rights, error) {
	if !isComplete(listed) {
		if r, err := fsys.RightsOf(ctx, t.fs, name); !errors.Is(err, fsys.ErrUnsupported) {
			return r, err
		}
	}
	return fsys.Rights{Owner: listed.Owner, Group: listed.Group, Mode: listed.Perm}, nil
}

// lookAtRights is rightsOf without a description.
func (t *Target) lookAtRights(ctx context.Context, name string) (fsys.Rights, error) {
	r, err := fsys.RightsOf(ctx, t.fs, name)
	if !errors.Is(err, fsys.ErrUnsupported) {
		return r, err
	}
	info, err := t.fs.Stat(ctx, name)
	return fsys.Rights{Owner: info.Owner, Group: info.Group, Mode: info.Perm}, err
}

// eachFile calls do for 0 to n-1. On a file server, each concurrent call would need a login.
func (t *Target) eachFile(ctx context.Context, n int, do func(ctx context.Context, i int) error) (err error) {
	if !t.isFileServer() {
		return t.concurrently(ctx, n, do)
	}
	for i := 0; i < n && err == nil; i++ {
		err = do(ctx, i)
	}
	return err
}

// commonRights returns what some entries of dir allow together; nil if none of them tells that, as on FTP.
func (t *Target) commonRights(ctx context.Context, dir string, old []fsys.Info) (common *fsys.Rights, _ error) {
	var mu sync.Mutex
	err := t.eachFile(ctx, len(old), func(ctx context.Context, i int) error {
		f := old[i]
		isMarker := t.Markers.Suffix != "" && strings.HasSuffix(f.Name, t.Markers.Suffix)
		if isMarker || f.Unreadable != "" || f.Perm == 0 && f.Group == "" {
			return nil
		}
		r, err := t.rightsOf(ctx, path.Join(dir, f.Name), f)
		if err != nil {
			return ignoreMissing(err) // its receiver has just taken it
		}
		mu.Lock()
		defer mu.Unlock()
		if common != nil {
			r = intersection(*common, r)
		}
		common = &r
		return nil
	})
	return common, err
}

// intersection returns rights that allow nobody more than a or b do.
func intersection(a, b fsys.Rights) fsys.Rights {
	both := fsys.Rights{Owner: min(a.Owner, b.Owner), Group: min(a.Group, b.Group), Mode: a.Mode & b.Mode}
	if a.Group != b.Group {
		both.Mode = withoutGroup(both.Mode)
	}
	for _, n := range slices.Concat(a.Named, b.Named) {
		n.Bits = bitsOf(a, n) & bitsOf(b, n)
		both = both.With(n)
	}
	return both
}

// bitsOf returns what some rights allow the user or the group of an ACL's entry.
func bitsOf(r fsys.Rights, who fsys.NamedRight) fs.FileMode {
	for _, n := range r.Named {
		if n.IsGroup == who.IsGroup && n.Name == who.Name {
			return n.Bits
		}
	}
	return r.Mode & othersBits
}

// withoutGroup returns a mode that is safe with any group: it gives the group and all others only what both had.
func withoutGroup(mode fs.FileMode) fs.FileMode {
	shared := mode >> 3 & mode & othersBits
	return mode&^(groupBits|othersBits) | shared<<3 | shared
}

// keepFolderRights gives the sealed files of a Target the rights of the old ones.
func (t *Target) keepFolderRights(ctx context.Context, files []sealedFile, old []fsys.Info) error {
	if len(old) == 0 {
		return nil
	}
	// A place is the name of an old file, a partition folder, or "" for the whole target.
	oldAt, newAt := map[string][]fsys.Info{"": old}, map[string][]sealedFile{}
	for i, f := range old {
		oldAt[f.Name] = old[i : i+1]
		if dir := path.Dir(f.Name); dir != "." {
			oldAt[dir] = append(oldAt[dir], f)
		}
	}
	for _, f := range files {
		place := t.finalName(f)
		if oldAt[place] == nil {
			place = path.Dir(place)
		}
		if oldAt[place] == nil {
			place = ""
		}
		newAt[place] = append(newAt[place], f)
	}
	for place, files := range newAt {
		if err := t.keepRights(ctx, files, t.at.Name, oldAt[place]); err != nil {
			return err
		}
	}
	return nil
}

// keepPartitionRights gives the sealed files of a partition the rights of the old ones.
func (t Table) keepPartitionRights(ctx context.Context, s partitionState) error {
	if len(s.files) == 0 {
		return nil
	}
	var old []fsys.Info
	for _, e := range s.replaced {
		if err := t.walk(ctx, s.dir, e, func(f fsys.Info) { old = append(old, f) }); err != nil {
			return err
		}
	}
	return t.keepRights(ctx, s.files, s.dir, old)
}

// keepRights gives sealed files the common rights of some old files in dir.
func (t *Target) keepRights(ctx context.Context, files []sealedFile, dir string, old []fsys.Info) error {
	want, err := t.commonRights(ctx, dir, old)
	if want == nil || err != nil {
		return err
	}
	want.Mode |= ownerReads // the commit reads the file back
	var warn sync.Once
	return t.eachFile(ctx, len(files), func(ctx context.Context, i int) (err error) {
		var has fsys.Rights
		name := files[i].path()
		if files[i].fixedName == "" && isComplete(t.sealedRights) { // the audit has not seen a composed file
			has, err = t.rightsOf(ctx, name, t.sealedRights)
		} else {
			has, err = t.lookAtRights(ctx, name)
		}
		if err != nil {
			return err
		}
		isLost, err := t.giveRights(ctx, name, has, *want)
		if isLost {
			warn.Do(func() {
				t.Log.Warn("the new files cannot have the group "+want.Group+" of the replaced ones, so its members lose their access",
					"folder", t.location(dir), "hint", "add this user to that group")
			})
		}
		return err
	})
}

// giveRights changes the rights of a new file or folder from has to want. It fails only if more users than wanted could
// read it. isGroupLost says that the wanted group has lost its access.
func (t *Target) giveRights(ctx context.Context, name string, has, want fsys.Rights) (isGroupLost bool, _ error) {
	if t.Files.Hadoop[umaskKey] != "" { // that is a protection, too
		want.Mode &= has.Mode
	}
	if has.Group != want.Group {
		if err := fsys.SetOwner(ctx, t.fs, name, "", want.Group); fsys.MayPass(ctx, err) {
			return false, err
		} else if err == nil {
			has.Group = want.Group
		}
	}
	plain := want
	if has.Group != want.Group {
		plain.Mode = withoutGroup(want.Mode)
	}
	if has.Owner != want.Owner && want.Mode&othersRead == 0 { // the old owner would lose access
		if err := fsys.SetOwner(ctx, t.fs, name, want.Owner, ""); fsys.MayPass(ctx, err) {
			return false, err
		} else if err != nil && (want.Mode&groupReads == 0 || has.Group != want.Group) { // only a superuser may do that
			want = want.With(fsys.NamedRight{Name: want.Owner, Bits: want.Mode >> 6 & 0o5})
		}
	}
	err := t.setRights(ctx, name, has, want.For(want.Owner, has.Group))
	if err != nil && !fsys.MayPass(ctx, err) { // the file system may have no ACLs
		isGroupLost = want.Mode&^plain.Mode&groupReads != 0
		err = t.setRights(ctx, name, has, plain)
	}
	if err == nil || fsys.MayPass(ctx, err) {
		return isGroupLost, err
	}
	readsMore := func(n fsys.NamedRight) bool { return n.Bits&^bitsOf(want, n)&othersRead != 0 }
	if has.Mode&^plain.Mode&(groupReads|othersRead) == 0 && !slices.ContainsFunc(has.Named, readsMore) {
		return isGroupLost, nil
	}
	return false, filesource.Fatal(plugins.ReasonPermission, "keep the mode of the replaced files",
		"let the file system change modes, or move the old files away; then resume the run",
		fmt.Errorf("they have the mode %04o, and the new ones %04o: %w", want.Mode.Perm(), has.Mode.Perm(), err))
}

// setRights sets the mode and the ACL, unless they are as wanted.
func (t *Target) setRights(ctx context.Context, name string, has, want fsys.Rights) error {
	if has.Mode == want.Mode && slices.Equal(has.Named, want.Named) {
		return nil
	}
	err := fsys.SetRights(ctx, t.fs, name, want)
	if errors.Is(err, fsys.ErrUnsupported) && len(want.Named) == 0 {
		return fsys.Chmod(ctx, t.fs, name, want.Mode)
	}
	return err
}

// keepRightsOfFolder gives a new folder the rights of the one that it replaces. Those who share its table keep the right
// to write it, unless the old folder had another group.
func (t *Target) keepRightsOfFolder(ctx context.Context, dir string, old fsys.Rights) error {
	has, err := t.lookAtRights(ctx, dir)
	if err != nil {
		return err
	}
	if old.Mode |= privatePerm; has.Group == old.Group {
		old.Mode |= has.Mode & 0o022
	}
	for _, n := range has.Named {
		if fsys.MayWrite(n.Bits) && old.Mode&groupReads != 0 {
			old = old.With(n)
		}
	}
	_, err = t.giveRights(ctx, dir, has, old)
	return err
}

// closeStaging closes the folder of the run to those who may not read the files that the commit replaces. listOld returns
// these, with their folder. It is called only if others can enter the folder of the run.
func (t *Target) closeStaging(ctx context.Context, listOld func(context.Context) (dir string, old []fsys.Info, _ error)) error {
	if t.store != nil || t.Mode != Overwrite && !t.repeats() {
		return nil
	}
	has, err := t.lookAtRights(ctx, t.inside())
	if err != nil || has.Mode&othersEnter == 0 && has.Mask()<<3&groupEnters == 0 {
		return ignoreMissing(err) // it is beside a new target
	}
	dir, old, err := listOld(ctx)
	if err != nil {
		return ignoreMissing(err)
	}
	allowed, err := t.commonRights(ctx, dir, old)
	if allowed == nil || err != nil {
		return err
	}
	if has.Group != allowed.Group {
		allowed.Mode = withoutGroup(allowed.Mode)
	}
	want := has
	if allowed.Mode&groupReads == 0 {
		want.Mode &^= groupBits
	}
	if allowed.Mode&othersRead == 0 {
		want.Mode &^= othersBits
	}
	want.Named = slices.DeleteFunc(slices.Clone(has.Named), func(n fsys.NamedRight) bool {
		return bitsOf(*allowed, n)&othersRead == 0 && (n.IsGroup || n.Name != allowed.Owner)
	})
	if err := t.setRights(ctx, t.inside(), has, want); fsys.MayPass(ctx, err) {
		return err
	}
	return nil // a server that changes no mode may give all files the same one. The commit checks that
}

// listOldFiles serves closeStaging for a Target.
func (t *Target) listOldFiles(ctx context.Context) (dir string, old []fsys.Info, err error) {
	old, _, err = t.listExisting(ctx)
	return t.at.Name, old, err
}

// listOldPartition serves closeStaging for a Table. The folder of the partition is among the entries, because it may be
// what protects its files. If the rows choose their partitions, those are all folders of the table.
func (t Table) listOldPartition(ctx context.Context) (dir string, old []fsys.Info, err error) {
	dir = path.Join(t.at.Name, t.Partition)
	if location := t.Folders[t.Partition]; location != "" {
		if dir, err = t.nameOf(ctx, location); err != nil {
			return "", nil, err
		}
	}
	if old, err = t.visible(ctx, dir); errors.Is(err, fs.ErrPermission) { // the commit refuses that
		return dir, nil, nil
	} else if err != nil || dir == t.at.Name {
		return dir, old, err
	}
	folder, err := t.fs.Stat(ctx, dir)
	folder.Name = ""
	return dir, append(old, folder), err
}
