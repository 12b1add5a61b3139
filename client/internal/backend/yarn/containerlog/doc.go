// Package containerlog finds and reads the logs of containers. While a container runs, its
// NodeManager serves them (WalkRunning). After the end of the application they are in
// aggregated files in HDFS (Aggregated).
//
//	err := containerlog.WalkRunning(ctx, client, "node1:8042", container, visit)
//
// Guarantees:
//
//   - Logs are streamed and never held in memory.
//   - Files that a NodeManager still writes are skipped, and their nodes are named.
//   - If weft cannot read a format, the error names the tool that can.
package containerlog

import "io"

// Visit is called for each log with the id of the container and the name of the log, such
// as stderr. log is valid until Visit returns. If Visit returns an error, the search ends.
type Visit func(container, name string, log io.Reader) error
