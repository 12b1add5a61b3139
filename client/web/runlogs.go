package web

import (
	"bytes"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/runlog"
)

// logTail keeps the last lines that are written to it.
type logTail struct {
	text  []byte
	isCut bool
}

const logTailBytes = 256 << 10

// Write implements io.Writer.
func (t *logTail) Write(p []byte) (int, error) {
	if t.text = append(t.text, p...); len(t.text) > 2*logTailBytes {
		_, lines, _ := bytes.Cut(t.text[len(t.text)-logTailBytes:], []byte("\n"))
		t.text, t.isCut = append(t.text[:0], lines...), true
	}
	return len(p), nil
}

func (c *call) runLogs() error {
	run, err := c.shownRun()
	if err != nil {
		return err
	}
	var tail logTail
	query := c.r.URL.Query()
	if err := runlog.Write(c.ctx, run.Run, &tail, runlog.Options{Grep: query.Get("q"), Failed: query.Get("failed") == "1", NoValues: !run.Values}); err != nil {
		return err
	}
	return c.pageOrFragment(run.ID, "run.log", struct {
		ID, Text string
		IsCut    bool
	}{run.ID, c.mask.Text(strings.ToValidUTF8(string(tail.text), "\uFFFD")), tail.isCut})
}
