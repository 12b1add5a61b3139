package filetarget

import (
	"bytes"
	"errors"
	"io"
	"testing"
)

func TestSpilledRowsAreEncrypted(t *testing.T) {
	var s spill
	defer s.close()
	rows := []byte("Ann Miller,555-0142")
	first, firstErr := s.put(rows)
	second, secondErr := s.put(rows)
	stored, err := io.ReadAll(io.NewSectionReader(s.file, 0, s.bytes))
	if err := errors.Join(firstErr, secondErr, err); err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(stored, rows[:5]) || bytes.Equal(stored[:first.bytes], stored[second.offset:]) {
		t.Errorf("the file shows its rows: %q", stored)
	}
	if _, err := s.file.WriteAt([]byte{^stored[0]}, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := s.get(first); err == nil {
		t.Error("a changed byte is not noticed")
	}
	if got, err := s.get(second); err != nil || !bytes.Equal(got, rows) {
		t.Errorf("got %q and %v", got, err)
	}
}
