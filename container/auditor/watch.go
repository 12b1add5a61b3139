package auditor

import "sync"

// watch has the suspects of the table that is being checked. The stream tells it which of them it writes.
type watch struct {
	mu    sync.Mutex
	table int
	// isWritten has an entry for the target key of each suspect. It is nil between checks.
	isWritten map[string]bool
	// hasCascaded says that a delete in a parent may have changed rows of the table, which the log does not name.
	hasCascaded bool
}

// Watches reports whether the stream must tell the keys that it writes into a table. a may be nil.
func (a *Auditor) Watches(table int) bool {
	if a == nil {
		return false
	}
	w := &a.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.isWritten != nil && w.table == table
}

// NoteWritten precedes the write or the delete of whole rows with some target keys.
func (a *Auditor) NoteWritten(table int, keys []string) {
	w := &a.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, key := range keys {
		if _, isWatched := w.isWritten[key]; isWatched && w.table == table {
			w.isWritten[key] = true
		}
	}
}

// NoteCascade precedes a delete that may cascade into a table.
func (a *Auditor) NoteCascade(table int) {
	w := &a.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	w.hasCascaded = w.hasCascaded || w.table == table
}

func (w *watch) begin(table int, keys suspects) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.table, w.isWritten, w.hasCascaded = table, make(map[string]bool, len(keys)), false
	for key := range keys {
		w.isWritten[key] = false
	}
}

func (w *watch) end() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.isWritten = nil
}

func (w *watch) wasWritten(key string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.isWritten[key]
}

func (w *watch) sawCascade() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.hasCascaded
}
