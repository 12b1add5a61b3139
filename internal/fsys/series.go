package fsys

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"strings"
)

// Series is the prefix of numbered names in a folder: "gen-" for gen-000001, gen-000002 and so on.
//
// Processes agree on a successor with it. Each finds the Newest number, decides, and claims the next
// one. Exactly one succeeds; the others get fs.ErrExist and must look again. The generations of a run,
// its submissions and the owners of package hold are claimed in this way.
type Series string

// Name returns the name with the number n.
func (s Series) Name(n int64) string { return fmt.Sprintf("%s%06d", string(s), n) }

// Number is the inverse of Name. Numbers start at 1.
func (s Series) Number(name string) (n int64, ok bool) {
	digits, ok := strings.CutPrefix(name, string(s))
	if !ok || len(digits) < 6 {
		return 0, false
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	return n, err == nil && n > 0
}

// Newest returns the highest number among the entries of a folder; 0 if there is none.
func (s Series) Newest(entries []Info) (newest int64) {
	for _, e := range entries {
		if n, ok := s.Number(e.Name); ok {
			newest = max(newest, n)
		}
	}
	return newest
}

// Claim creates the file with the number n in dir. Others may see it before it has all of its data.
func (s Series) Claim(ctx context.Context, f Creator, dir string, n int64, data []byte, perm fs.FileMode) error {
	return WriteFileExclusive(ctx, f, path.Join(dir, s.Name(n)), data, perm)
}

// ClaimWhole is Claim for a file whose readers need all of its data. It also needs an exclusive rename.
func (s Series) ClaimWhole(ctx context.Context, f FS, dir string, n int64, data []byte, perm fs.FileMode) error {
	return WriteFileOnce(ctx, f, path.Join(dir, s.Name(n)), data, perm)
}
