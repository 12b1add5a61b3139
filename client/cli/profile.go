//go:build profile

package cli

import (
	"log"
	"os"
	"runtime/pprof"
)

// startProfile writes a CPU profile to the file that CPU_PROFILE names, for make profile.
func startProfile() (stop func()) {
	path := os.Getenv("CPU_PROFILE")
	if path == "" {
		return func() {}
	}
	file, err := os.Create(path)
	if err == nil {
		err = pprof.StartCPUProfile(file)
	}
	if err != nil {
		log.Fatal("start the CPU profile: ", err)
	}
	return pprof.StopCPUProfile
}
