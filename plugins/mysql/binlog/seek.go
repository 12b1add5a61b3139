package binlog

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// firstOffset is that of the first event in a file.
const firstOffset = 4

func badStart(format string, args ...any) error {
	return sqlconn.Fatal("", plugins.ReasonPosition, "correct the reader's start, or remove it to begin now", format, args...)
}

// Locate implements changelog.Locator.
func (l *Log) Locate(ctx context.Context, o changelog.Origin) (cdc.Position, error) {
	last, err := l.End(ctx)
	if err != nil {
		return "", err
	}
	stream, err := l.openOrigin(ctx, o)
	if err != nil {
		return "", err
	}
	defer stream.Close()
	end, isReached := parseLogPosition(last), o.Offset <= firstOffset
	for isEnd := false; !isEnd; {
		file := stream.file
		e, err := stream.next(ctx)
		if err != nil {
			return "", wire.WrapError(readLog, err)
		}
		switch {
		case !isReached:
			isReached = file == o.File && e.nextOffset() == o.Offset
		case e.beginsTransaction() && (o.Offset > 0 || int64(e.seconds()) >= o.Millis/1000):
			return logPosition{file: file, offset: e.nextOffset() - e.size(), created: stream.created, server: end.server}.text(), nil
		case o.Offset > 0 && !slices.Contains(eventsWithoutRows, e.kind()):
			return "", badStart("position %d of %s is within a transaction", o.Offset, o.File)
		}
		isEnd = file == end.file && e.nextOffset() >= end.offset || !isReached && file != o.File
	}
	if !isReached {
		return "", badStart("no event begins at position %d of %s", o.Offset, o.File)
	}
	return last, nil
}

// openOrigin opens the named file, or else the newest one that is older than the time.
func (l *Log) openOrigin(ctx context.Context, o changelog.Origin) (*eventStream, error) {
	files, err := sqlconn.FirstColumn(l.query(ctx, "SHOW BINARY LOGS"))
	if err != nil {
		return nil, err
	}
	for _, file := range slices.Backward(files) {
		if o.File != "" && file != o.File {
			continue
		}
		stream, err := l.dump(ctx, logPosition{file: file, offset: firstOffset})
		if err != nil || o.File != "" || int64(stream.created) < o.Millis/1000 {
			return stream, wire.WrapError(readLog, err)
		}
		stream.Close()
	}
	if o.File != "" {
		return nil, badStart("the server has no log file %s", o.File)
	}
	return nil, badStart("the oldest log file of the server begins after the timestamp %d", o.Millis)
}
