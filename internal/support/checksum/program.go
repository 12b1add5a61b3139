package checksum

import (
	"crypto/sha256"
	"debug/elf"
	"encoding/hex"
	"io"
	"os"
	"sync"
)

// This file tells one build of the running program from another. A version does not, because it stays the same
// between two releases.

// OfProgram returns a digest of the running program; "" if its file cannot be read.
func OfProgram() string { return own() }

var own = sync.OnceValue(func() string {
	file, err := os.Open("/proc/self/exe") // it stays the running program when an upgrade replaces the file
	if err != nil {
		return ""
	}
	defer file.Close() // it was only read
	sum := sha256.New()
	if _, err := io.Copy(sum, identifyingPart(file)); err != nil {
		return ""
	}
	return hex.EncodeToString(sum.Sum(nil))
})

// identifyingPart returns the note in which Go's linker has stored a hash of the program, or else the whole file.
func identifyingPart(file *os.File) io.Reader {
	const leastBytes = 64 // a shorter note has no hash, as after -ldflags -buildid=x
	if program, err := elf.NewFile(file); err == nil {
		if note := program.Section(".note.go.buildid"); note != nil && note.Size >= leastBytes {
			return note.Open()
		}
	}
	return file
}
