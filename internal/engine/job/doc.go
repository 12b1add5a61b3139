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
// # From a file to a Spec
//
//	text -> detect the dialect -> expand variables -> jsontree -> skeleton,
//	setting, both sides' settings -> Spec and every Diagnostic
//
// Load detects whether a job is a FlinkX, DataX or native job. It reports all mistakes together,
// with file, line and column. The Spec has all defaults, also those of the Site (LoadSite). The
// settings of the plugins stay JSON until Decode reads them. Load has checked them before.
//
//	site, found := job.LoadSite(job.SiteOptions{Environ: os.Environ(), Home: home})
//	spec, found := job.Load("orders.json", job.LoadOptions{Params: params, Registry: registry, Site: site})
//
// # Secrets
//
// A Spec contains references to secrets (${env:X}, ${secret:X}, file:/x). On the client, Resolve
// replaces them by their values. Never show or store the result of Resolve. Seal encrypts the
// values with the key of the run, for spec.json. Unseal decrypts them in the ApplicationMaster and
// in containers. Masked returns a Spec that may be shown.
package job
