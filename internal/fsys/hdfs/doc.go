// Package hdfs is the file-system back end for hdfs://.
//
// Three parts work together, over one connection to the NameNode:
//
//   - Names, leases, blocks and space are calls of yarnrpc/nn.
//   - Written data goes to the DataNodes in packets of yarnrpc/dn. A [writeFile] fills
//     them, a [stream] sends them in the background, and a [pipeline] is its
//     connection. recovery.go handles the failure of a node.
//   - The library github.com/colinmarc/hdfs reads files. Its own connection to a
//     NameNode has no deadlines, retries or tokens. It therefore gets a [bridge]
//     instead, which passes its calls on through yarnrpc, with the same failover, retry
//     cache, deadlines and authentication as all other calls. Every file that is read
//     has its own client of the library, a [readClient], so files do not wait for each other.
//     Its connections to DataNodes are secured by this package, as those of the writer.
//
// # Guarantees
//
//   - After Close each remaining node of a block's pipeline has acknowledged every
//     byte. A power cut of all these nodes can still lose the block. After Sync it
//     cannot: see [FS.SyncDurable].
//   - A DataNode that dies or does not answer within Options.IOTimeout is removed from
//     the pipeline. The block continues with the other nodes, and the next block avoids
//     that node. If no node is left the file is broken: remove it and write the unit
//     again.
//   - If a block has lost a node, the NameNode restores its replication, not the writer
//     (as with dfs.client.block.write.replace-datanode-on-failure.policy=NEVER).
//   - Each file has its own lease holder, so the lease of an abandoned file is not
//     renewed. Only the current holder of the lease gets the stamp for a rebuilt
//     pipeline.
//   - Reads move to another replica and fetch new locations and block tokens by
//     themselves.
//
// Files in encryption zones are encrypted and decrypted here, with keys from the KMS
// (encryptionzone.go). The library cannot read erasure-coded files, so a [stripedReader] does. New
// files are always replicated. A name must not contain a colon
// (DFSUtil.isValidName).
//
//	connect := hdfs.Connector(conf, hdfs.Options{})
//	opener := fsys.NewOpener(conf.DefaultFS(), map[string]fsys.Connect{"hdfs": connect})
package hdfs
