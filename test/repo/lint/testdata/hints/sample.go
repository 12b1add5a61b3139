// Package sample has hints as weft 0.6.0 wrote them.
package sample

import "github.com/weft-hadoop/weft/internal/support/remedy"

const takeOverHint = "run it once with --take-over" // refused

func refusal(hint, format string) error { return nil }

func byHand(e *Error, run string) {
	use(Error{Hint: "name a key with --key"})                   // refused
	e.Hint = "weft resume " + run + " continues it"             // refused
	refusal("nothing was changed", "the table is missing")      // refused
	log.Warn("the table is large", "hint", "add --slots 4")     // refused
	use(remedy.Hint("add %s; in a job, updateKey", remedy.Key)) // refused
}

func asData(e *Error, run string) {
	refusal("", "--rebuild: the job has no such table")
	e.Hint = "start mongod with --replSet rs0"
	use(remedy.Hint("%s shows them", remedy.Command("dirty", run, "--table", "a")))
}
