package manual

import (
	"bufio"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// typedPassword is what the reader answers when a program asks for a password. The guide gives it to its accounts.
const typedPassword = "change-me-now"

// screen is a pseudo-terminal with a reader in front of it.
type screen struct {
	device, reader *os.File
}

func openScreen(t *testing.T) *screen {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	reader, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	check(err)
	t.Cleanup(func() { reader.Close() })
	check(unix.IoctlSetPointerInt(int(reader.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(reader.Fd()), unix.TIOCGPTN)
	check(err)
	device, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	check(err)
	t.Cleanup(func() { device.Close() })
	check(unix.IoctlSetWinsize(int(device.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 50, Col: 120}))
	modes, err := unix.IoctlGetTermios(int(device.Fd()), unix.TCGETS)
	check(err)
	modes.Lflag &^= unix.ECHO // the reader may type before the program has turned it off
	check(unix.IoctlSetTermios(int(device.Fd()), unix.TCSETS, modes))
	return &screen{device, reader}
}

var passwordPrompt = regexp.MustCompile(`(?i)(^|\n)password [^\n]*: $`)

// watch returns what a command leaves on the screen, and answers its questions for passwords.
func (s *screen) watch(t *testing.T, command func()) string {
	t.Helper()
	const end = 0
	shown := make(chan string, 1)
	go func() {
		var text []byte
		for in := bufio.NewReader(s.reader); ; {
			b, err := in.ReadByte()
			if err != nil || b == end {
				break
			}
			if text = append(text, b); b == ' ' && in.Buffered() == 0 && passwordPrompt.Match(text) {
				fmt.Fprint(s.reader, typedPassword+"\r")
			}
		}
		shown <- string(text)
	}()
	command()
	if _, err := s.device.Write([]byte{end}); err != nil {
		t.Fatal(err)
	}
	return withoutErased(strings.ReplaceAll(<-shown, "\r\n", "\n"))
}

// eraseLines moves the cursor up, and clears the rest of the screen. weft removes its progress in this way.
var eraseLines = regexp.MustCompile(`\x1b\[(\d+)A\x1b\[J`)

func withoutErased(text string) string {
	for {
		at := eraseLines.FindStringSubmatchIndex(text)
		if at == nil {
			return text
		}
		count, _ := strconv.Atoi(text[at[2]:at[3]])
		lines := strings.SplitAfter(text[:at[0]], "\n")
		text = strings.Join(lines[:max(0, len(lines)-1-count)], "") + text[at[1]:]
	}
}

func TestWithoutErased(t *testing.T) {
	if got := withoutErased("warning\n[..]\nRUNNING\n\x1b[2A\x1b[J[##]\n\x1b[1A\x1b[JSUCCEEDED\n"); got != "warning\nSUCCEEDED\n" {
		t.Errorf("got %q", got)
	}
}
