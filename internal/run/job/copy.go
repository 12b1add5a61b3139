package job

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"
)

// PipeFolderPrefix begins the name of the temporary folder that a copy into a pipe writes.
const PipeFolderPrefix = "weft-pipe-output-"

// InputFolderPrefix begins the name of the temporary folder that has the rows of a pipe.
const InputFolderPrefix = "weft-input-"

// ReadsPipe reports whether the source of the job was a pipe.
func (s *Spec) ReadsPipe() bool {
	return bytes.Contains(s.Reader.Config, []byte("/"+InputFolderPrefix))
}

// WritesPipe reports whether the job is a copy into a pipe.
func (s *Spec) WritesPipe() bool {
	return strings.HasPrefix(s.Arguments, CopyArgument) && bytes.Contains(s.Writer.Config, []byte("/"+PipeFolderPrefix))
}

// IsCommand reports whether weft copy or weft sync has built the job for this run.
func (s *Spec) IsCommand() bool {
	return strings.HasPrefix(s.Arguments, CopyArgument) || strings.HasPrefix(s.Arguments, SyncArgument)
}

// SeriesName is the same for the runs whose tables are compared. Unrelated copies may have one Name, which positions
// depend on. So their source, their target and their selection count too.
func (s *Spec) SeriesName() string {
	if !s.IsCommand() {
		return s.Name
	}
	parts := strings.Split(strings.ReplaceAll(s.Arguments, "'", ""), " --")
	identity := parts[0]
	for _, flag := range parts[1:] {
		switch name, _, _ := strings.Cut(flag, "="); name {
		case "name":
			return s.Name
		case "table", "schema":
			identity += " " + flag
		}
	}
	return fmt.Sprintf("%.6x-%s", sha256.Sum256([]byte(identity)), s.Name)
}

// IsSeriesOfNamesake reports whether a text is the ID of the SeriesName of a command with the same Name.
func (s *Spec) IsSeriesOfNamesake(id string) bool {
	const hashDigits = 12
	if len(id) <= hashDigits || id[hashDigits] != '-' {
		return false
	}
	return id == ID(id[:hashDigits]+"-"+s.Name)
}
