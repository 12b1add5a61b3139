package main

import (
	"os"

	"golang.org/x/sys/unix"
)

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
