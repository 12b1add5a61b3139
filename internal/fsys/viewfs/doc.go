// Package viewfs is the file-system back end for viewfs://. It passes each call on to the file
// system that the mount table in Hadoop's configuration names:
//
//	fs.viewfs.mounttable.c1.link./user      hdfs://ns1/user
//	fs.viewfs.mounttable.c1.link./data/raw  hdfs://ns2/raw
//	fs.viewfs.mounttable.c1.linkFallback    hdfs://ns1/
//
// A name belongs to the longest mount point that contains it. The fallback is the mount point of
// the root. A folder above a mount point, such as /data, always exists, and its listing includes the
// way to the mount point.
//
// # Guarantees
//
//   - A rename never crosses mount points. Mount points and the folders above them cannot be
//     renamed, replaced or removed.
//   - A mount point whose folder is missing is an error of its own and not fs.ErrNotExist, so that
//     nobody takes it for an empty source or a new target.
//   - A name that belongs to a merge, nfly or regex link is refused with the key of that link. The
//     other names of such a table work.
package viewfs
