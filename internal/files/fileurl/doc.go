// Package fileurl says what the URLs of files and folders mean to `weft copy` and to named connections.
//
// The last part of a path decides. With a file extension it is one table, and the extension gives its format and its
// compression. Without one it is a folder, which holds one table or many. [Hadoop] has the URLs of the local disk and
// of HDFS. The plugins ftp and sftp add their servers to the answers of [Source] and [TargetOf].
package fileurl
