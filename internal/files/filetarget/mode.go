package filetarget

import (
	"fmt"
	"strings"
)

// Mode says what happens to the existing files of the target.
type Mode string

// The write modes. DataX calls Overwrite "truncate". Settings.Scope and Settings.Single limit the
// files that a mode applies to.
const (
	// Append keeps existing files.
	Append Mode = "append"
	// Overwrite moves existing files away after the new files are visible.
	Overwrite Mode = "overwrite"
	// NonConflict fails if the target has files.
	NonConflict Mode = "nonConflict"
)

// ParseMode parses the name of a mode, ignoring case. An empty name means Append.
func ParseMode(name string) (Mode, error) {
	switch strings.ToLower(name) {
	case "", "append", "insert":
		return Append, nil
	case "overwrite", "truncate":
		return Overwrite, nil
	case "nonconflict":
		return NonConflict, nil
	}
	return "", fmt.Errorf("write mode %q is unknown: append, overwrite or nonConflict", name)
}
