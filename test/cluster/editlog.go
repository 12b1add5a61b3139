package cluster

import (
	"bytes"
	"os"
	"path/filepath"
)

// unwrittenHeader starts a segment of the edit log that a NameNode has preallocated and not yet written to.
var unwrittenHeader = []byte{0xff, 0xff, 0xff, 0xff}

// removeUnwrittenSegments removes what a NameNode leaves if it is killed while it starts a segment of its edit log.
// Such a segment holds no transaction, but the next NameNode treats it as corrupt and exits.
func (h *Hadoop) removeUnwrittenSegments(killed Daemon) error {
	folders := []string{string(killed)}
	if h.activeOf(nameNode) == killed {
		folders = append(folders, sharedEdits)
	}
	for _, folder := range folders {
		segments, err := filepath.Glob(h.box.path(folder, "current", "edits_inprogress_*"))
		if err != nil {
			return err
		}
		for _, segment := range segments {
			content, err := os.ReadFile(segment)
			if err == nil && bytes.HasPrefix(content, unwrittenHeader) {
				err = os.Remove(segment)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}
