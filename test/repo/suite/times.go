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

const timesFile = "test/repo/suite/times.txt"

const timesHeader = `# The seconds that each suite took on two cores beside other suites, and the CPU seconds of its test program and of all its
# servers. "make test-all RECORD=1" measures them again. A CPU of -1 marks an estimated time; PART=estimated runs those.
`

// suiteKey names a suite.
type suiteKey struct{ dir, part string }

// String implements fmt.Stringer.
func (k suiteKey) String() string {
	if k.part != short {
		return k.dir + " (" + k.part + ")"
	}
	return k.dir
}

func (k suiteKey) compare(other suiteKey) int {
	return cmp.Or(cmp.Compare(k.dir, other.dir), cmp.Compare(k.part, other.part))
}

// timing has a negative cpu if it is only an estimate.
type timing struct{ wall, cpu time.Duration }

// leastLoad is the load of a suite that only waits. The compiler and the linker work for it, too.
const leastLoad = 0.3

// load returns the number of cores that a suite keeps busy. It is 1 if that was never measured.
func (t timing) load() float64 {
	if t.cpu < 0 || t.wall < time.Second {
		return 1
	}
	return max(t.cpu.Seconds()/t.wall.Seconds(), leastLoad)
}

type timeTable map[suiteKey]timing

// longestPart is the most that a suite outside of the core may take. A run that is stopped loses the suites that have not ended.
const longestPart = 8 * time.Minute

// unknownLongSuite is the guess for a long suite that was never measured.
const unknownLongSuite = 5 * time.Minute

func (t timeTable) usual(key suiteKey) timing {
	if key.isFuzzing() {
		return timing{wall: fuzzTime, cpu: fuzzTime}
	}
	if known, ok := t[key]; ok || key.part == short {
		return known
	}
	return timing{wall: unknownLongSuite, cpu: -time.Second}
}

func (t timeTable) isMeasured(key suiteKey) bool {
	known, ok := t[key]
	return ok && known.cpu >= 0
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
		if _, err := fmt.Sscan(line, &key.dir, &key.part, &wall, &cpu); err != nil {
			return nil, fmt.Errorf("%s: line %q: %w", file, line, err)
		}
		table[key] = timing{seconds(wall), seconds(cpu)}
	}
	return table, nil
}

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

func (t timeTable) write(file string) error {
	text := []byte(timesHeader)
	for _, key := range slices.SortedFunc(maps.Keys(t), suiteKey.compare) {
		text = fmt.Appendf(text, "%-36s %-14s %5.0f %5.0f\n", key.dir, key.part, t[key].wall.Seconds(), t[key].cpu.Seconds())
	}
	return os.WriteFile(file, text, 0o644)
}
