// Package job has the data that the client, the ApplicationMaster and the containers share:
//
//	Spec     what the user asked for
//	Plan     columns and splits, made once for each run
//	Task     what one slot has to move
//	State    the state of a run, a split or an attempt
//	Result   how a run ended
//
// All of it is stored or sent as JSON: in the run folder, between processes, and by `-o json`.
// The names of the fields are part of these formats.
//
// Package jobfile makes a Spec from a file. The methods of Spec make its reader and writer.
//
// # Secrets
//
// A Spec contains references to secrets (${env:X}, ${secret:X}, file:/x). On the client, Resolve
// replaces them by their values. Never show or store the result of Resolve. Encrypt protects the
// values with the key of the run, for spec.json. Decrypt restores them in the ApplicationMaster and
// in containers. Masked returns a Spec that may be shown.
package job
