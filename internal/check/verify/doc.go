// Package verify compares the rows that a run wrote with the rows that its target has now.
//
//	report, err := verify.Run(ctx, verify.Options{Spec: spec, Run: id, Registry: r, Plan: plan, Units: units})
//	if len(report.Mismatches) > 0 { ... }
//
// The journal has, for each accepted unit, the number of rows and the sum of their
// hashes. Run reads the unit back from the target and compares both. Rows of a table do
// not show to which unit they belong, so a table is compared as a whole.
//
// If there is a difference, Run also reads the source again and looks for the rows that
// only one side has:
//
//	journal: rows, sum ----\
//	                        equal? -- yes --> verified
//	target, read back -----/     \
//	                              no --> source, read again - target, read back
//	                                     = the rows that differ, up to 20
//
// The second step is only an explanation. It fails if the source has changed meanwhile.
// The package changes nothing in source and target.
package verify
