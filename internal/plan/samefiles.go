package plan

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"fmt"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The ledger asks before an append adds the files of the last load again. A small source is known by its content, so a second
// download is no new file. A larger one is known by the sizes and times of its files, which cost no read.

const (
	maxComparedFiles = 32
	maxComparedBytes = 8 << 20
	// maxUnpackedBytes limits what is read of one compressed file.
	maxUnpackedBytes = 8 * maxComparedBytes
)

// identifyFiles sets Plan.AppendedFiles. The plan has its splits.
func identifyFiles(ctx context.Context, o Options, plan *job.Plan) (err error) {
	if !o.mayAsk() || o.Root == nil || o.Spec.ReadsPipe() {
		return nil
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	source := abilities.OfReader(reader).FileChooser
	if source == nil || o.ledgerOptions().SecondRun() != jobledger.DoublesRows {
		return nil
	}
	var byTimes fileSum
	var first []filesource.File
	seen := filesource.FileSet{}
	for _, split := range plan.Splits {
		pieces, err := filesource.ParseFiles(split.Data)
		if err != nil {
			return err
		}
		for _, f := range pieces {
			if !seen.Add(f.Path()) {
				continue
			}
			if byTimes.add(f, f.ModTime); byTimes.files <= maxComparedFiles {
				first = append(first, f)
			}
		}
	}
	sum := byTimes
	if sum.files <= maxComparedFiles && sum.bytes <= maxComparedBytes {
		if sum, err = sumOfContents(ctx, source, first); err != nil {
			return err
		}
	}
	// A transform may give the rows of one file the value of another day.
	transforms, _ := json.Marshal(o.Spec.Masked().Transforms) // they come from JSON
	if sum.files > 0 {
		plan.AppendedFiles = job.AppendedFiles{Count: sum.files, Digest: ledger.Digest(string(sum.hash[:]), string(transforms))}
	}
	return nil
}

// sumOfContents takes the time of a file that it cannot read to its end. The run reports a damaged one.
func sumOfContents(ctx context.Context, source filesource.Chooser, files []filesource.File) (sum fileSum, _ error) {
	for _, f := range files {
		switch content, err := source.ReadContent(ctx, f, maxUnpackedBytes); {
		case err != nil && plugins.ClassOf(err) == plugins.Transient:
			return sum, err
		case err == nil && content.IsWhole:
			sum.add(f, content.Digest)
		default:
			sum.add(f, f.ModTime)
		}
	}
	return sum, nil
}

// fileSum identifies a set of files. Their order does not count, because it depends on the number of splits.
type fileSum struct {
	hash         [sha256.Size]byte
	files, bytes int64
}

func (s *fileSum) add(f filesource.File, version any) {
	own := sha256.Sum256(fmt.Appendln(nil, f.Path(), f.Size, version))
	subtle.XORBytes(s.hash[:], s.hash[:], own[:])
	s.files++
	s.bytes += f.Size
}
