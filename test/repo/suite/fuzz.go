package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// fuzz is the value of PART that chooses all fuzz targets. Each target is a suite of its own, and its part has its name.
const fuzz = "fuzz"

const (
	// fuzzInputs is the number of inputs that a target gets. It is no duration, because the end of a duration sometimes fails
	// a target with "context deadline exceeded".
	fuzzInputs = 10000
	// fuzzTime stands for the recorded time of each target.
	fuzzTime = 10 * time.Second
)

func isFuzzTarget(name string) bool { return strings.HasPrefix(name, "Fuzz") }

func (k suiteKey) isFuzzing() bool { return isFuzzTarget(k.part) }

// fuzzing lets one worker try new inputs on a target. It keeps those that reach new code in the folder corpus.
//
// The flag -fuzz of go test would compile all libraries once more, with counters of coverage. Here only the package of the
// target gets them, and the flags go to the test program itself.
func fuzzing(target, corpus string) invocation {
	return invocation{
		flags: []string{"-run", "^$", "-parallel", "1", "-gcflags", "-d=libfuzzer"},
		args: []string{"-test.fuzz", patternOf([]string{target}), "-test.fuzzcachedir", corpus,
			"-test.fuzztime", fmt.Sprint(fuzzInputs, "x"), "-test.fuzzminimizetime", "10x"},
	}
}

var savedInput = regexp.MustCompile(`Failing input written to (\S+)`)

// withFailingInput adds the input to the line in which Go names its file. The checkout of CI is gone when somebody reads it.
func withFailingInput(packageFolder, line string) string {
	match := savedInput.FindStringSubmatch(line)
	if match == nil {
		return line
	}
	input, err := os.ReadFile(filepath.Join(packageFolder, match[1]))
	if err != nil {
		return fmt.Sprintln(line, err)
	}
	return line + string(input)
}
