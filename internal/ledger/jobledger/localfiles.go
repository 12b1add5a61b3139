package jobledger

import (
	"crypto/sha256"
	"fmt"
	"io"
	"iter"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// One command may run on many machines, each with its own /var/log/app.csv. These are different loads. A retry in a fresh
// container also has another host name, but the same files.

// The sample of the local files has both ends of the first ones.
const (
	sampledFiles = 20
	sampledBytes = 4 << 10
)

// ThisHost returns a digest of the machine's name.
func ThisHost() string {
	name, _ := os.Hostname() // Linux always has one
	return ledger.Digest(name)
}

func isLocal(r plugins.Resource) bool { return r.IsFile || r.Dataset.Namespace == "file" }

// DescribeLocalFiles returns ledger.Load.Local for the splits of the plan.
func (o Options) DescribeLocalFiles(splits iter.Seq[plugins.Split]) (_ ledger.LocalFiles, err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, o.Plan, o.Log)
	if err != nil {
		return ledger.LocalFiles{}, err
	}
	defer job.Close("reader", reader, &err)
	info := plugins.SourceInfoOf(reader)
	resources := slices.Concat(plugins.ResourcesOf(reader), info.Queried)
	if !slices.ContainsFunc(resources, isLocal) {
		return ledger.LocalFiles{}, nil
	}
	sample := sha256.New()
	for _, r := range resources {
		if !r.IsFile || len(r.Servers) == 0 {
			continue
		}
		// A database is not opened, because closing it would release the locks that this process holds on it.
		if database, err := os.Stat(r.Servers[0]); err == nil {
			fmt.Fprintln(sample, database.Size(), database.ModTime().UnixNano())
		}
	}
	paths := map[string]bool{}
	for split := range splits {
		if info.Locations == nil {
			break
		}
		locations, _ := info.Locations(split) // the run reports a damaged split
		for _, location := range locations {
			paths[strings.TrimPrefix(location, "file://")] = true
		}
	}
	for _, path := range slices.Sorted(maps.Keys(paths))[:min(len(paths), sampledFiles)] {
		writeSample(sample, path)
	}
	return ledger.LocalFiles{Host: ThisHost(), Sample: ledger.Digest(fmt.Sprint(len(paths)), string(sample.Sum(nil)))}, nil
}

// writeSample writes the size and both ends of a file. It skips one that it cannot read, which the run reports.
func writeSample(to io.Writer, path string) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return
	}
	fmt.Fprintln(to, info.Size())
	file, err := os.Open(path)
	if err != nil {
		return
	}
	defer file.Close()
	for _, start := range []int64{0, max(0, info.Size()-sampledBytes)} {
		_, _ = io.Copy(to, io.NewSectionReader(file, start, sampledBytes)) // see above
	}
}
