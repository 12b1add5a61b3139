package checksum

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
)

// This file identifies a file by its bytes, so that an inbox knows it under another name.

// HeadBytes is the length of the beginning that Content.Head covers.
const HeadBytes = 64 << 10

// Content identifies the unpacked bytes of a file. It is zero if they are unknown.
type Content struct {
	// Head is the digest of the first HeadBytes.
	Head string `json:"head,omitempty"`
	// Digest covers the first Bytes. IsWhole says that the file has no more.
	Digest  string `json:"digest,omitempty"`
	Bytes   int64  `json:"bytes,omitempty"`
	IsWhole bool   `json:"whole,omitempty"`
}

// Equals is true only if both files were read to their ends.
func (c Content) Equals(other Content) bool { return c.IsWhole && c == other }

// MayEqual reports whether the bytes that were read of two files show no difference.
func (c Content) MayEqual(other Content) bool {
	return c.Head != "" && c.Head == other.Head && (c == other || !c.IsWhole || !other.IsWhole)
}

// ReadContent reads at most limit bytes.
func ReadContent(ctx context.Context, text io.Reader, limit int64) (c Content, _ error) {
	hash := sha256.New()
	for _, until := range []int64{min(HeadBytes, limit), limit} {
		for c.Bytes < until && !c.IsWhole {
			const step = 16 << 20 // a run can be stopped between two steps
			want := min(until-c.Bytes, step)
			count, err := io.Copy(hash, io.LimitReader(text, want))
			if err != nil || ctx.Err() != nil {
				return Content{}, errors.Join(err, ctx.Err())
			}
			c.Bytes, c.IsWhole = c.Bytes+count, count < want
		}
		c.Digest = fmt.Sprintf("%.12x", hash.Sum(nil))
		if c.Head == "" {
			c.Head = c.Digest
		}
	}
	return c, nil
}
