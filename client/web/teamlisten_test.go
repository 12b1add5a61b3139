//go:build long

package web

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestCertificateThatStaysBrokenIsReported(t *testing.T) {
	files, other := cluster.NewTLSAddress(t), cluster.NewTLSAddress(t)
	right, err := os.ReadFile(files.KeyFile)
	failOn(t, err)
	wrong, err := os.ReadFile(other.KeyFile)
	failOn(t, err)
	synctest.Test(t, func(t *testing.T) {
		pair, reports := &keyPair{certificateFile: files.CertFile, keyFile: files.KeyFile}, make(chan error, 100)
		go pair.watch(t.Context(), func(err error) { reports <- err })
		for _, step := range []struct {
			key           []byte
			minutes, want int
		}{{wrong, 1, 0}, {right, 1, 0}, {wrong, 2, 1}, {wrong, 59, 1}, {wrong, 1, 2}, {right, 120, 2}} {
			failOn(t, os.WriteFile(files.KeyFile, step.key, 0o600))
			<-time.After(time.Duration(step.minutes) * time.Minute)
			if synctest.Wait(); len(reports) != step.want {
				t.Fatalf("there are %d reports, want %d", len(reports), step.want)
			}
		}
	})
}
