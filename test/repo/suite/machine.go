package main

import (
	"os"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// machine says how many suites can run at the same time.
type machine struct {
	cores int
	// mostSuites is the number of suites that the memory can hold.
	mostSuites int
}

// memoryOfASuite is what a suite may need, with its servers and its files.
const memoryOfASuite = 4 << 30

func thisMachine() machine {
	m := machine{cores: max(runtime.NumCPU(), 2), mostSuites: 2}
	var system unix.Sysinfo_t
	if unix.Sysinfo(&system) == nil {
		m.mostSuites = max(m.mostSuites, int(system.Totalram*uint64(system.Unit)/memoryOfASuite))
	}
	return m
}

// hasRoomFor reports whether a suite can start beside those that run. It can if at least half of its load finds idle cores.
// So the machine is on average neither idle nor overloaded, which would disturb the timing of the fault tests.
func (m machine) hasRoomFor(next suite, running []suite) bool {
	load := next.usual.load() / 2
	for _, s := range running {
		load += s.usual.load()
	}
	return len(running) == 0 || len(running) < m.mostSuites && load < float64(m.cores)
}

// runAll starts the suites in their order, each as soon as the machine has room for it. It returns when all have ended.
func (m machine) runAll(suites []suite, run func(suite)) {
	var running []suite
	ended := make(chan suiteKey)
	for len(suites)+len(running) > 0 {
		if len(suites) == 0 || !m.hasRoomFor(suites[0], running) {
			key := <-ended
			running = slices.DeleteFunc(running, func(s suite) bool { return s.key == key })
			continue
		}
		next := suites[0]
		suites, running = suites[1:], append(running, next)
		go func() {
			run(next)
			ended <- next.key
		}()
	}
}

// timeFor returns how long runAll takes if each suite takes its usual time.
func (m machine) timeFor(suites []suite) (total time.Duration) {
	var running []suite
	endOf := make(map[suiteKey]time.Duration)
	var now time.Duration
	for _, next := range suites {
		for !m.hasRoomFor(next, running) {
			now = total
			for _, s := range running {
				now = min(now, endOf[s.key])
			}
			running = slices.DeleteFunc(running, func(s suite) bool { return endOf[s.key] == now })
		}
		running, endOf[next.key] = append(running, next), now+next.usual.wall
		total = max(total, endOf[next.key])
	}
	return total
}

// memoryFolder is a file system in memory that Linux usually has.
const memoryFolder = "/dev/shm"

// neededMemory is the room for the compiled packages, the test programs and their files.
const neededMemory = 4 << 30

// filesInMemory returns the variable that puts t.TempDir and the work folder of the go command into memory. Each run of weft
// calls fsync many times, and on a disk the tests mostly wait for that. It returns nothing if the user has chosen a folder,
// or if the machine has no suitable one.
func filesInMemory() (environ []string) {
	if os.Getenv("GOTMPDIR") != "" || os.Getenv("TMPDIR") != "" {
		return nil
	}
	var folder unix.Statfs_t
	if unix.Statfs(memoryFolder, &folder) != nil || unix.Access(memoryFolder, unix.W_OK) != nil {
		return nil
	}
	runsPrograms := folder.Flags&unix.ST_NOEXEC == 0
	hasRoom := folder.Bavail*uint64(folder.Bsize) >= neededMemory
	if !runsPrograms || !hasRoom {
		return nil
	}
	return []string{"GOTMPDIR=" + memoryFolder}
}
