package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

const timesFile = "test/suite/times.txt"

const timesHeader = `# The seconds that each suite took on two cores beside other suites, and the CPU seconds of its test program and its own
# servers. "make test-all RECORD=1 TESTFLAGS=-count=1" measures them again. A CPU of -1 marks an estimated time.
`

// size says when tests run.
type size string

const (
	// short tests are those of make test.
	short size = "short"
	// wide tests need no more than the short ones, but are outside the sample of their package. CI always runs them.
	wide size = "wide"
	// long tests need the tag long.
	long size = "long"
)

// suiteKey names a suite.
type suiteKey struct {
	size size
	dir  string
}

// String implements fmt.Stringer.
func (k suiteKey) String() string {
	if k.size != short {
		return k.dir + " (" + string(k.size) + ")"
	}
	return k.dir
}

type timing struct{ wall, cpu time.Duration }

type timeTable map[suiteKey]timing

// unknownLongSuite is the guess for a long suite that was never measured.
const unknownLongSuite = 5 * time.Minute

func (t timeTable) expected(key suiteKey) time.Duration {
	if known, ok := t[key]; ok || key.size == short {
		return known.wall
	}
	return unknownLongSuite
}

func readTimes(file string) (timeTable, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	table := make(timeTable)
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		var key suiteKey
		var wall, cpu float64
		if _, err := fmt.Sscan(line, &key.size, &key.dir, &wall, &cpu); err != nil {
			return nil, fmt.Errorf("%s: line %q: %w", file, line, err)
		}
		table[key] = timing{seconds(wall), seconds(cpu)}
	}
	return table, nil
}

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

func (t timeTable) write(file string) error {
	text := []byte(timesHeader)
	for _, key := range slices.SortedFunc(maps.Keys(t), func(a, b suiteKey) int { return cmp.Or(cmp.Compare(a.size, b.size), cmp.Compare(a.dir, b.dir)) }) {
		text = fmt.Appendf(text, "%-5s %-36s %5.0f %5.0f\n", key.size, key.dir, t[key].wall.Seconds(), t[key].cpu.Seconds())
	}
	return os.WriteFile(file, text, 0o644)
}
