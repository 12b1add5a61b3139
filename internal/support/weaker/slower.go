package weaker

import "log/slog"

// This file lets any part of a run say that it has fallen back to a slower way. The summary of the run prints that.

// SlowerSubject is the attribute "subject" of the records that ReportSlower logs.
const SlowerSubject = "slower"

// ReportSlower logs a sentence that says what is done instead, and why. It is no warning, because the result is the same.
func ReportSlower(log *slog.Logger, sentence string) {
	log.Info(sentence, "subject", SlowerSubject)
}
