// Package fsys is the interface between weft and every file system: HDFS, the local disk, FTP,
// SFTP, and two for tests.
//
// Start with [FS]. It consists of small interfaces, so a function can ask for only what
// it needs, for example a [Reader]. A location as users write it ("hdfs://ns1/a",
// "file:///x", "/x") is a [Path], made by [Parse]; [Opener] turns it into the FS that
// serves it.
//
// # Guarantees every back end gives
//
//   - Create and mkdir never make missing parents. Fencing depends on this: if the
//     folder of a process was renamed, the process cannot create it again by accident.
//     Only [MkdirAll] makes parents.
//   - If any number of processes and machines call CreateExclusive or RenameNoReplace
//     at the same time, exactly one succeeds. Back ends for protocols that cannot do
//     this say so; see [IsExclusive].
//   - Rename within one FS is atomic: an observer sees the old state or the new.
//   - A file that was closed without an error is complete and visible to others. Data
//     that was neither closed nor synced may be lost. SyncDurable reports whether Sync
//     makes data durable; if not, only Close does.
//   - errors.Is works the same everywhere with io/fs.ErrNotExist, ErrExist,
//     ErrPermission, ErrClosed and the sentinels of this package. Errors are
//     *io/fs.PathError and read "op path: cause".
//
// # Not guaranteed
//
//   - A call that failed with [ErrOutcomeUnknown] may have taken effect, because its
//     answer was lost. Read the state back before you repeat the call.
//   - On HDFS a closed file survives the death of processes, not a power cut of
//     all its replicas at once.
//
// The subfolders contain the back ends: local, hdfs, viewfs, ftp, sftp, mem (can crash, and then
// loses what was not durable), faulty (wraps any FS and injects errors). The suite in
// fsystest has a named test case for each sentence above and runs on all of them.
//
//	fs, name, err := opener.Open(ctx, "hdfs://ns1/tmp/x")
//	f, err := fs.CreateExclusive(ctx, name, 0o644)
//	_, err = f.Write(data)
//	err = f.Close() // the file is complete only after Close
package fsys
