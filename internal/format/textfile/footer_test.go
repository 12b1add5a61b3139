package textfile

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

// A piece of a file may begin anywhere, and must end where the whole file does.
func TestFooterFromAnyOffset(t *testing.T) {
	rows := strings.Repeat("1,a\r\n", footerBytes) + "\r\n"
	text := rows + "Total,5\r\n,,\r\nby Ann\r\n\r\n"
	starts := []int{0, 1, footerBytes, len(text) - footerBytes - 1, len(text) - footerBytes}
	for start := len(rows) - 12; start <= len(text); start++ {
		starts = append(starts, start)
	}
	for _, start := range starts {
		got, err := io.ReadAll(&footerReader{r: iotest.HalfReader(strings.NewReader(text[start:])), lines: 2})
		if want := rows[min(start, len(rows)):]; err != nil || string(got) != want {
			t.Errorf("from %d: %d bytes, %v; want %d", start, len(got), err, len(want))
		}
	}
	if _, err := io.ReadAll(&footerReader{r: strings.NewReader(rows + strings.Repeat("x", footerBytes+1)), lines: 1}); err == nil {
		t.Error("a footer beyond the limit was taken")
	}
}
