//go:build long

package hdfs

import (
	"bytes"
	"errors"
	"io"
	"testing"

	lib "github.com/colinmarc/hdfs/v2"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/test/cluster"
)

// blockWriters are the writer of this package and that of the library, with its pipeline recovery.
func blockWriters(b *testing.B, h *cluster.Hadoop, replicas int, dial dialFunc) map[string]func(name string) (io.WriteCloser, error) {
	const blockBytes = 128 << 20
	own := connectTo(b, h, Options{User: "alice", Replication: replicas, BlockSizeBytes: blockBytes, Dial: dial})
	library, err := lib.NewClient(lib.ClientOptions{Addresses: []string{h.NNAddr}, User: "alice", DatanodeRecovery: true, DatanodeDialFunc: dial})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { library.Close() })
	return map[string]func(string) (io.WriteCloser, error){
		"weft": func(name string) (io.WriteCloser, error) { return own.Create(b.Context(), name, 0o644) },
		"library": func(name string) (io.WriteCloser, error) {
			return library.CreateFile(name, replicas, blockBytes, 0o644)
		},
	}
}

// writeCopies writes a buffer so many times.
func writeCopies(w io.Writer, buf []byte, copies int) (err error) {
	for i := 0; i < copies && err == nil; i++ {
		_, err = w.Write(buf)
	}
	return err
}

// closeWriter does not count it against the library that it leaves the wait for the replicas to its caller.
func closeWriter(w io.Closer) error {
	if err := w.Close(); !lib.IsErrReplicating(err) {
		return err
	}
	return nil
}

// Both writers write the same file of 500 MiB. docs/topics/benchmarks.md has the result.
func BenchmarkWritersSpeed(b *testing.B) {
	const copies = 2000
	h, name, buf := shared.Hadoop(b), home(b, "/writers")+"/f", random(256<<10, 1)
	for writer, create := range blockWriters(b, h, 1, nil) {
		b.Run(writer, func(b *testing.B) {
			b.SetBytes(int64(copies * len(buf)))
			b.ReportAllocs()
			start := usedNow(b)
			for b.Loop() {
				w, err := create(name)
				if err == nil {
					err = errors.Join(writeCopies(w, buf, copies), closeWriter(w), h.Remove(b.Context(), name))
				}
				if err != nil {
					b.Fatal(err)
				}
			}
			start.report(b, int64(b.N*copies*len(buf)))
		})
	}
}

// The first of two DataNodes of a pipeline dies in the middle of a block. The metric is the share of files that are intact.
func BenchmarkWritersRecovery(b *testing.B) {
	const half = 40
	h, name, buf, last := trio.get(b), trio.folder(b, "/writers")+"/f", random(256<<10, 1), &dialed{}
	for writer, create := range blockWriters(b, h, 2, last.dial) {
		b.Run(writer, func(b *testing.B) {
			intact := 0
			for b.Loop() {
				w, err := create(name)
				if err == nil {
					err = writeCopies(w, buf, half)
				}
				if err != nil {
					b.Fatal(err)
				}
				victim := trio.daemonAt(b, *last.address.Load())
				if err := h.Kill(victim); err != nil {
					b.Fatal(err)
				}
				if err := errors.Join(writeCopies(w, buf, half), closeWriter(w)); err != nil {
					b.Log(err)
				} else if got, err := fsys.ReadFile(b.Context(), connectTo(b, h, Options{User: "alice"}), name, 1<<30); err != nil {
					b.Log(err)
				} else if bytes.Equal(got, bytes.Repeat(buf, 2*half)) {
					intact++
				}
				if err := errors.Join(h.Start(b.Context(), victim), h.WaitReady(b.Context()), h.Remove(b.Context(), name)); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(intact)/float64(b.N), "intact")
		})
	}
}
