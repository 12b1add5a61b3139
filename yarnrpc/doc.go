// Package yarnrpc is a client for Hadoop RPC: YARN's ResourceManagers and NodeManagers, and HDFS's NameNodes.
//
// It does not depend on the rest of weft. Most callers use the typed clients, which are made from Options:
//
//	rm    applications: new, submit, report, list, kill; nodes, queues, metrics
//	amrm  an ApplicationMaster's side: register, allocate, finish
//	nm    containers on nodes: start, stop, status
//	nn    the NameNode calls that an HDFS library usually lacks
//
//	client, err := rm.New(yarnrpc.Options{Addresses: []string{"rm1:8032", "rm2:8032"}, User: "alice"})
//	defer client.Close()
//	report, err := client.Report(ctx, id)
//
// They use Client (many calls over a pooled connection, failover between addresses), hrpc (bytes), sasl
// (authentication) and token (credentials). Package login finds the credentials for a secured cluster. ClassOf tells how to react to an error. SafeToRetry reports whether the
// failed call can be repeated.
//
// # Guarantees
//
//   - Many calls share one connection, and answers may come in any order. A cancelled call returns at once, and its
//     late answer is dropped.
//   - A call is repeated automatically only if no server can have executed it, or if the caller allows it
//     (Client.Idempotent). A repeated call keeps its id, so the retry cache of a NameNode recognises it.
//   - Every wait has a deadline, which its error names: ConnectTimeout, CallTimeout, RetryFor, and the context's.
//   - The size of a frame is checked in both directions before memory is allocated.
//   - Close returns when every goroutine has ended. There is no global state. Messages are logged only if
//     Options.Logger is set.
//
// # Not guaranteed
//
// A call that failed with ClassLost may have been executed: read the state back. Authentication happens only when a
// connection opens, so an open connection remains valid after its token expires.
//
// Tests run against yarntest, a scriptable ResourceManager and NodeManager on real sockets.
//
// Sources: org.apache.hadoop.ipc.{Client,Server,RetryCache}, org.apache.hadoop.io.retry.RetryPolicies.
package yarnrpc
