package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
)

// Nobody reads: writing goes on, the oldest is left out, and what is left comes in its order when somebody does.
func TestWritingDoesNotWaitForItsReader(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	o := newStderrWriter(w)
	const lines = 4000 // of 1 kB: more than pipe and queue hold
	for i := range lines {
		fmt.Fprintf(o, "%04d %s\n", i, strings.Repeat("x", 1000))
	}
	out := stdoutWriter{w, o}
	go func() {
		defer w.Close()
		o.awaitWritten()
		o.close()
		fmt.Fprintln(out, "result")
	}()
	text, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Split(strings.TrimSpace(string(text)), "\n")
	last, gaps := -1, 0
	for _, line := range got[:len(got)-1] {
		var n int
		if _, err := fmt.Sscanf(line, "(%d messages omitted", &n); err == nil {
			last, gaps = last+n, gaps+1
			continue
		}
		if _, err := fmt.Sscanf(line, "%04d ", &n); err != nil || n != last+1 {
			t.Fatalf("%.20q after line %d, %v", line, last, err)
		}
		last = n
	}
	if last != lines-1 || gaps == 0 || got[len(got)-1] != "result" {
		t.Errorf("%d gaps, the last line is %d, then %.20q", gaps, last, got[len(got)-1])
	}
}
