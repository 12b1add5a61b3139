// Package remedy makes hints whose remedies are data, and spells them for each front end.
//
// A hint never names a flag, a key of the job file or a command by hand:
//
//	remedy.Hint("name a key with %s", remedy.Key.Named("idColumn"))
//
// A user of weft copy then reads "name a key with --key", and the user of a job file "name a key with idColumn".
// The pages show a button, and the Airflow operator names its own arguments. Both take the remedy from the plugins.Advice.
//
//	kinds.go      the table of all remedies, with their spellings
//	spell.go      the front ends
//	hint.go       how a hint is made
//	edit.go       questions about a hint, and changes to it
//	plaintext.go  the reader of hints that have only a text
package remedy
