package changelog

import (
	"cmp"
	"context"
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Cursor reads the changes of one table from a Spool.
type Cursor struct {
	spool  Spool
	left   Extent
	file   fsys.File
	box    cipher.AEAD
	block  []byte
	rest   []byte // of block
	change cdc.Change
}

// Read returns a Cursor before the first change. It does no I/O.
func (s Spool) Read(e Extent) *Cursor { return &Cursor{spool: s, left: e, box: s.cipherOf(e.File)} }

// Before returns the part of an extent that precedes the first change for which isEnd is true.
func (s Spool) Before(ctx context.Context, e Extent, isEnd func(*cdc.Change) bool) (_ Extent, err error) {
	cursor := s.Read(e)
	defer func() { err = cmp.Or(err, cursor.Close()) }()
	for e.Changes = 0; ; e.Changes++ {
		c, err := cursor.Next(ctx)
		if err == io.EOF || err == nil && isEnd(c) {
			return e, nil
		} else if err != nil {
			return e, err
		}
	}
}

// Next returns the next change, which is valid until the next call; io.EOF at the end.
func (c *Cursor) Next(ctx context.Context) (*cdc.Change, error) {
	if c.left.Changes == 0 {
		return nil, io.EOF
	}
	if len(c.rest) == 0 {
		if err := c.readBlock(ctx); err != nil {
			return nil, err
		}
	}
	for { // the cipher has checked the block
		kind := c.rest[0]
		switch c.rest = c.rest[1:]; kind {
		case layoutRecord:
			c.change.Layout = string(c.text())
		case transactionRecord:
			c.change.Transaction, c.change.Committed = string(c.text()), time.UnixMicro(c.number()).UTC()
		default:
			c.change.Op, c.change.Number, c.change.Before, c.change.After = cdc.Op(kind), c.number(), c.text(), c.text()
			c.left.Changes--
			return &c.change, nil
		}
	}
}

func (c *Cursor) number() int64 {
	number, n := binary.Uvarint(c.rest)
	c.rest = c.rest[n:]
	return int64(number)
}

func (c *Cursor) text() (text []byte) {
	length := c.number()
	text, c.rest = c.rest[:length], c.rest[length:]
	return text
}

var errSpoolGone = errors.New("the spool of the log is damaged, or was removed at the end of its run")

func (c *Cursor) readBlock(ctx context.Context) (err error) {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	gone := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonGone, Err: errSpoolGone, Hint: "run the job again; weft diff compares source and target"}
	if c.spool.FS == nil || len(c.left.Blocks) == 0 {
		return gone
	}
	if c.file == nil { // it outlives the context of this call
		file, err := c.spool.FS.Open(context.WithoutCancel(ctx), path.Join(c.spool.Dir, path.Base(c.left.File)))
		if errors.Is(err, fs.ErrNotExist) {
			return gone
		} else if err != nil {
			return err
		}
		c.file = file
	}
	offset, length := c.left.Blocks[0][0], int(c.left.Blocks[0][1])
	c.block = slices.Grow(c.block[:0], length)[:length]
	if _, err := c.file.(io.ReaderAt).ReadAt(c.block, offset); err != nil && err != io.EOF { // the cipher notices a short block
		return err
	}
	if c.rest, err = c.box.Open(c.block[:0], nonceOf(offset), c.block, nil); err != nil {
		return gone
	}
	c.left.Blocks = c.left.Blocks[1:]
	return nil
}

// Close closes the file.
func (c *Cursor) Close() error {
	if c.file == nil {
		return nil
	}
	return c.file.Close()
}
