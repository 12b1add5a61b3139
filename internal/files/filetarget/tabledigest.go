package filetarget

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
)

// FileDigest stands for the names and sizes of the files in some partitions, in any order. Each name has a hash of its run.
type FileDigest uint64

func (d *FileDigest) add(partition, name string, bytes int64) {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %d", partition, name, bytes))
	*d += FileDigest(binary.BigEndian.Uint64(sum[:]))
}

// DigestOf returns the digest of the files that a partition has now. The digests of several partitions add up.
func (t Table) DigestOf(ctx context.Context, p Partition) (d FileDigest, _ error) {
	found, err := t.readTree(ctx, p.Location)
	for name, f := range found.files {
		d.add(p.Name, name, f.Size)
	}
	return d, err
}
