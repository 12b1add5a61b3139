package main

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// resultsFolder has the newest result of each suite, the output of those that have failed, and the seed.
const resultsFolder = "bin/test-all"

// gateFolder is a folder of the cache, because the gate may run in another clone. It has the newest result that a command
// other than make test-all has found for each suite of the gate.
const gateFolder = "gate"

// savedResults is the memory of make test-all. A result counts while the files that can affect its suite are the same.
type savedResults struct {
	root, cache string
	seed        string
	// inputs has the files that can affect the tests of each package.
	inputs map[string][]*sourceFile
	// digests has a digest of the inputs and of the tests of each suite.
	digests map[suiteKey]string
}

// savedResult is the content of a suite's file in resultsFolder or gateFolder.
type savedResult struct {
	Digest string `json:"digest"`
	Seed   string `json:"seed"`
	Passed bool   `json:"passed"`
	// FailedTests is empty if the test program has failed as a whole.
	FailedTests []string `json:"failed_tests,omitempty"`
}

// playsUsualTests reports whether the flags of go test leave the tests as they are. Only then their results are saved.
func playsUsualTests(flags []string) bool {
	isHarmless := regexp.MustCompile(`^(--?(test\.)?(v|count|timeout)(=.*)?|\d\w*)$`).MatchString
	return !slices.ContainsFunc(flags, func(flag string) bool { return !isHarmless(flag) })
}

func readSavedResults(root, cache string, p plan) (*savedResults, error) {
	files, err := readSourceFiles(root, p.graph)
	if err != nil {
		return nil, err
	}
	r := &savedResults{root: root, cache: cache, inputs: make(map[string][]*sourceFile), digests: make(map[suiteKey]string)}
	ofPackage := make(map[string][]byte)
	for _, s := range p.suites() {
		if ofPackage[s.dir] == nil {
			reach, digest := p.graph.reachOf(s.pkg), sha256.New()
			for _, f := range files {
				if reach.effectOf(f.file) != unaffected {
					r.inputs[s.dir] = append(r.inputs[s.dir], f)
					digest.Write(f.digest[:])
				}
			}
			ofPackage[s.dir] = digest.Sum(nil)
		}
		r.digests[s.key] = fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, ofPackage[s.dir], namesOf(s.tests))))
	}
	return r, nil
}

// pathOf returns the file of a suite in a folder of results, without an extension.
func pathOf(folder string, key suiteKey) string {
	return filepath.Join(folder, strings.ReplaceAll(key.dir, "/", "-")+"."+key.part)
}

// readResult returns the result of a suite in a folder. It is zero if the suite has never ended, or if its file is damaged.
func readResult(folder string, key suiteKey) (saved savedResult) {
	text, err := os.ReadFile(pathOf(folder, key) + ".json")
	if err != nil || json.Unmarshal(text, &saved) != nil {
		return savedResult{}
	}
	return saved
}

// resultOf returns what make test-all has found for a suite.
func (r *savedResults) resultOf(key suiteKey) savedResult {
	return readResult(filepath.Join(r.root, resultsFolder), key)
}

// hasPassed reports whether a suite has passed on the present files. The gate has another seed, so it cannot undo a failure
// of the full run.
func (r *savedResults) hasPassed(s suite) bool {
	passed := func(saved savedResult) bool { return saved.Passed && saved.Digest == r.digests[s.key] }
	own := r.resultOf(s.key)
	hasFailed := own.Digest != "" && !own.Passed
	return passed(own) || !hasFailed && passed(readResult(filepath.Join(r.cache, gateFolder), s.key))
}

// withoutPassed leaves out the suites that have passed on the present files.
func (r *savedResults) withoutPassed(out io.Writer, p plan) plan {
	all := len(p.suites())
	p.short, p.long = slices.DeleteFunc(p.short, r.hasPassed), slices.DeleteFunc(p.long, r.hasPassed)
	if passed := all - len(p.suites()); passed > 0 {
		fmt.Fprintf(out, "%d of %d suites have passed on these files, and are left out. TESTFLAGS=-count=1 runs them again.\n", passed, all)
	}
	return p
}

// chooseSeed takes the seed of the environment, or else that of the run that is continued, or else a new one.
// A failure must not go away only because the next run has other random numbers.
func (r *savedResults) chooseSeed(isNewRun bool) error {
	file := filepath.Join(r.root, resultsFolder, "seed")
	earlier, err := os.ReadFile(file)
	if isNewRun || err != nil {
		earlier = nil
	}
	r.seed = cmp.Or(os.Getenv(testenv.SeedVariable), strings.TrimSpace(string(earlier)), fmt.Sprint(1+rand.N(1_000_000)))
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, []byte(r.seed+"\n"), 0o644)
}

// save stores the result of a suite of the full run.
func (r *savedResults) save(s *result) error {
	return r.saveIn(filepath.Join(r.root, resultsFolder), s)
}

// saveForGate stores the result of a suite of the gate. A result from the cache of Go does not count, because Go does not
// know the sources of the program that a test builds.
func (r *savedResults) saveForGate(s *result) error {
	if s.isCached || !slices.Contains([]string{short, core, race}, s.key.part) {
		return nil
	}
	folder := filepath.Join(r.cache, gateFolder)
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	return r.saveIn(folder, s)
}

// saveIn stores the result of a suite that has ended. If somebody has edited an input since the start of the run, the suite
// may have tested either version. Its result then counts for none.
func (r *savedResults) saveIn(folder string, s *result) error {
	digest, isSuite := r.digests[s.key]
	if !isSuite {
		return nil
	}
	if slices.ContainsFunc(r.inputs[s.key.dir], func(f *sourceFile) bool { return f.isEdited(r.root) }) {
		digest = "edited"
	}
	text, err := json.Marshal(savedResult{Digest: digest, Seed: r.seed, Passed: s.hasPassed, FailedTests: s.failedTests})
	if err != nil {
		return err
	}
	name := pathOf(folder, s.key)
	if !s.hasPassed {
		err = os.WriteFile(name+".log", []byte(s.printed.String()), 0o644)
	} else if err = os.Remove(name + ".log"); errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return errors.Join(err, os.WriteFile(name+".json", text, 0o644))
}

// printStatus lists the suites that have failed, and those that have not run. It returns an error unless all have passed.
func (r *savedResults) printStatus(out io.Writer, p plan, m machine) error {
	var left []suite
	var failed, notRun []string
	for _, s := range p.suites() {
		saved, name := r.resultOf(s.key), fmt.Sprintf("%-44s ", s.key)
		switch {
		case r.hasPassed(s):
			continue
		case saved.Digest == "":
			notRun = append(notRun, s.key.String())
		case saved.Passed:
			notRun = append(notRun, name+"has passed, but its files have changed")
		default:
			tests := cmp.Or(strings.Join(saved.FailedTests, ", "), "its test program")
			failed = append(failed, fmt.Sprintf("%s%s, with %s=%s: see %s.log", name, tests, testenv.SeedVariable, saved.Seed, pathOf(resultsFolder, s.key)))
		}
		left = append(left, s)
	}
	printList(out, "not run", notRun)
	printList(out, "failed", failed)
	all := len(p.suites())
	fmt.Fprintf(out, "Of %d suites, %d have passed, %d have failed, and %d have not run.\n", all, all-len(left), len(failed), len(notRun))
	if len(left) > 0 {
		return fmt.Errorf("make test-all runs the rest in about %s", m.timeFor(left).Round(time.Minute))
	}
	return nil
}

func printList(out io.Writer, heading string, lines []string) {
	if len(lines) > 0 {
		fmt.Fprintf(out, "%s:\n  %s\n", heading, strings.Join(lines, "\n  "))
	}
}

// sourceFile is a file of the checkout, as it was at the start of the run.
type sourceFile struct {
	file
	// digest covers the name, the mode and the content.
	digest   [sha256.Size]byte
	modified time.Time
}

func (f *sourceFile) isEdited(root string) bool {
	info, err := os.Lstat(filepath.Join(root, f.name))
	return err != nil || !info.ModTime().Equal(f.modified)
}

// readSourceFiles returns the files of the checkout, without those that builds and tests write. It needs no git.
func readSourceFiles(root string, g graph) (files []*sourceFile, _ error) {
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		isOutput := err == nil && (slices.Contains([]string{".git", "bin", "dist", "weft-out"}, name) || entry.Name() == "__pycache__")
		if isOutput && entry.IsDir() {
			return fs.SkipDir
		}
		if err != nil || isOutput || !entry.Type().IsRegular() {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		content, err := os.ReadFile(filepath.Join(root, name))
		digest := sha256.Sum256(fmt.Appendf(content, "\x00%s %o", name, info.Mode()&0o100))
		files = append(files, &sourceFile{file: g.fileOf(name), digest: digest, modified: info.ModTime()})
		return err
	})
	return files, err
}
