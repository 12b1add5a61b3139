// Package mem is a file system in memory that can crash, for simulations and transcript
// tests. It is deterministic and has no clock of its own.
//
// [New] makes a store and its first client. [FS.Client] makes further clients; each
// represents one process. [FS.Crash] ends a client as if its process had died: data
// that was not durable is lost, and its open files stay as a dead process leaves them.
// Every later call on it fails with [ErrCrashed]. The store and the other clients are
// not affected.
//
// It behaves like HDFS or like a disk, depending on Options.Leases:
//
//	               Leases: true (HDFS)              Leases: false (a disk)
//	Sync           makes nothing durable            makes the bytes durable
//	Close          makes the whole file durable     likewise
//	open file at   stays, empty, with its lease,    cut to the synced bytes;
//	a crash        until somebody recovers it       gone if never synced
//	others read    only closed files' bytes         all bytes written
//	old writer     loses the lease, is fenced       is kept away by Lock
//
// With Options.NonExclusive it is like a server of FTP: two processes may both believe that
// they have created a file.
//
// In both cases creates, renames and removals are durable at once, except the create of
// a file on a disk (see above). Permissions are stored but not enforced.
//
// [NewBucket] makes an object store instead, with clients that can crash in the same way. Unlike a
// real one, it refuses an object and a folder with the same name.
//
//	store := mem.New(mem.Options{Leases: true})
//	am1, am2 := store.Client(), store.Client()
//	... am1 writes ...
//	am1.Crash()
//	... am2 recovers ...
package mem
