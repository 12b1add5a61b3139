// Package umbilical connects the containers of a run with its ApplicationMaster.
// The container makes four calls, and the ApplicationMaster answers them:
//
//	container                                   ApplicationMaster
//	   | Next(container)      ---------------->  |
//	   |   <---- task | wait | stop              |
//	   | Report(counters)     ---------------->  |   every second, and at each dirty row
//	   |   <---- go on | hold | drain | stop     |
//	   | Sealed(manifest)     ---------------->  |   written to the journal, then answered
//	   |   <---- accepted | not yet | fenced     |
//	   | Done(outcome)        ---------------->  |   may be repeated
//
// Guarantees:
//
//   - Every message names its Sender: run, generation, container, split and
//     attempt. A message of an old attempt changes nothing. Its answer is "stop".
//   - "accepted" means that the unit is in the journal and survives a crash.
//   - After DefaultLease without a message both sides give up: the container stops
//     writing, and the ApplicationMaster gives the split to another attempt.
//   - A container survives its ApplicationMaster for the length of the lease. For
//     each new connection a Client looks up where the ApplicationMaster is. A new
//     ApplicationMaster treats each Report as a claim to the split. It answers
//     "go on" and "not yet" until it has decided.
//
// There are two implementations of Link. A container in the same process calls the
// Inbox of the ApplicationMaster. A container in another process uses a Client, which
// sends JSON over HTTP/1.1 and TLS 1.3 to a Server. Both sides prove on each
// connection that they know the key of the container (authenticate.go).
//
//	var link umbilical.Link = inbox // or a *Client
//	answer, err := link.Next(ctx, umbilical.TaskRequest{Run: "r1", Container: "c1"})
package umbilical
