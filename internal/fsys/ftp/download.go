package ftp

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/textproto"

	"github.com/jlaffaye/ftp"

	"github.com/weft-hadoop/weft/internal/fsys/remote"
)

// maxSkipBytes is the gap up to which reading on is cheaper than a new transfer.
const maxSkipBytes = 1 << 20

// download reads a file. A read at another offset starts another transfer.
type download struct {
	conn         *conn
	name         string
	size, offset int64
	transfer     *ftp.Response // nil before the first read
}

func (c *conn) Open(name string, size int64) (remote.Download, error) {
	return &download{conn: c, name: name, size: size}, nil
}

func (d *download) ReadAt(p []byte, offset int64) (int, error) {
	if d.transfer == nil || offset < d.offset || offset > d.offset+maxSkipBytes && d.conn.canResume {
		if err := d.restart(offset); err != nil {
			return 0, err
		}
	}
	if offset > d.offset {
		if _, err := io.CopyN(io.Discard, d.transfer, offset-d.offset); err != nil {
			return 0, err
		}
	}
	n, err := io.ReadFull(d.transfer, p)
	if d.offset = offset + int64(n); err != nil {
		return n, fmt.Errorf("the transfer ended at byte %d of %d: %w", d.offset, d.size, err)
	}
	return n, nil
}

func (d *download) restart(offset int64) (err error) {
	if err := d.Close(); err != nil {
		return err
	}
	if d.offset = offset; !d.conn.canResume {
		d.offset = 0
	}
	d.transfer, err = d.conn.client.RetrFrom(d.name, uint64(d.offset))
	return refusalOr(fs.ErrPermission, err) // the file was there a moment ago
}

// Close ends the transfer. Servers reply differently to an aborted transfer, so a NOOP checks that
// replies match commands again.
func (d *download) Close() error {
	transfer := d.transfer
	if d.transfer = nil; transfer == nil {
		return nil
	}
	if d.size-d.offset < maxSkipBytes {
		if _, err := io.CopyN(io.Discard, transfer, maxSkipBytes); err == io.EOF {
			return transfer.Close()
		}
	}
	if err := transfer.Close(); err != nil && !errors.As(err, new(*textproto.Error)) {
		return err
	}
	return d.conn.Ping()
}
