package logsync

// HasSameCatalog reports whether the source has had no schema change since the follower's previous round. It is false in
// a first round, and in a run without rounds. It follows Capture.
func (s *Sync) HasSameCatalog() bool { return s.isListComplete }

// ForgetCatalog lets the next round count as one after a schema change.
func (r *Rounds) ForgetCatalog() { r.catalog = nil }
