// Package settings tests what is made from the descriptions of settings: it holds them against the job
// loader, checks the JSON Schema with an independent validator, and writes settings.md and targets.md
// of docs/reference. It also writes the topics of weft help from the manual.
package settings

//go:generate env WEFT_REWRITE=1 go test -count=1 -run TestHelpTopicsAreCurrent .
