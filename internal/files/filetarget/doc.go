// Package filetarget stores the files that a run writes, and makes them visible. It does not depend on
// their format.
//
// Every attempt writes into its own folder, below the hidden folder of the run; see
// [Target]. A file belongs to one unit. [File.Seal] closes it, which makes it durable; no
// manifest names a file that was not sealed. The final name of a file depends only on run,
// split, unit and the file's place in the unit. When all splits are done, a list of renames
// makes the sealed files visible. Each rename can be repeated. The [Mode] decides how:
//
//   - Into a target that does not exist: by one rename of a whole folder.
//   - Append: by renames, one after the other.
//   - Overwrite: the same, and then the files that were there when the plan was
//     made are moved, by name, into a backup (backup.go). sync.go has what a sync adds to that.
//   - NonConflict: refused unless the target is empty, at the start and again
//     before the commit.
//
// A file with a fixed name ([Single]) is joined from the sealed files, and an old file of that name
// is moved away first.
//
// On a file system without exclusive create (FTP; see fsys.IsExclusive) files are always moved
// one after the other, and runs that replace files cannot keep each other out; see
// [Target.Guarantee].
//
// An object store cannot rename. There a sealed file is an open upload under its final name, and the
// commit completes the uploads and deletes the listed old files. upload.go has the layout.
// publisher.go has the interface of the two ways, and the files rename*.go and upload*.go implement it.
//
// A run moves and deletes only these listed files, and what weft has made.
//
//	target := filetarget.New(settings) // a plugins.Committer
//	attempt, err := target.OpenAttempt(ctx, a)
//	file, err := attempt.Create(ctx, filetarget.Group{})
//	_, err = file.Write(text)
//	sealed, err := file.Seal(ctx) // for the manifest
package filetarget
