// Package slowway lets any part of a run say that it has fallen back to a slower way. The summary of the run prints that.
package slowway

import "log/slog"

// Subject is the attribute "subject" of the records that Report logs.
const Subject = "slower"

// Report logs a sentence that says what is done instead, and why. It is no warning, because the result is the same.
func Report(log *slog.Logger, sentence string) {
	log.Info(sentence, "subject", Subject)
}
