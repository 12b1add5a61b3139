// Package ledger tests what holds across runs. Real processes are killed, repeated, overlapped and reordered, with state
// folders that come and go, for each kind of target that keeps a ledger.
package ledger
