package sqldriver

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

var (
	_ sqlread.Stamper    = (*Reader)(nil)
	_ sqlread.SharedFile = (*Reader)(nil)
)

// Stamp implements sqlread.Stamper. The stamp of a file says nothing if the run itself writes that file.
func (r *Reader) Stamp(ctx context.Context, s sqlread.Split) (sqlread.Stamp, error) {
	if r.system.Stamp == nil {
		return sqlread.Stamp{}, nil
	}
	stamp, err := r.system.Stamp(ctx, r.QueryFunc(s.Endpoint), r.Job.Endpoints[s.Endpoint].Targets[0])
	if r.writesOwnFile(s) {
		stamp = sqlread.Stamp{HasViews: stamp.HasViews}
	}
	return stamp, err
}

// IsFile implements sqlread.SharedFile.
func (r *Reader) IsFile() bool { return r.system.URLs.IsFile }

// HasWaitingWriter implements sqlread.SharedFile. The run's own writer waits for IdleLimit.
func (r *Reader) HasWaitingWriter(s sqlread.Split) bool {
	return r.system.HasWaitingWriter != nil && r.system.HasWaitingWriter(r.Job.Endpoints[s.Endpoint].Targets[0]) && !r.writesOwnFile(s)
}

func (r *Reader) writesOwnFile(s sqlread.Split) bool {
	writer, ok := r.Setup.Peer.(*WriterConfig)
	if !ok || !r.IsFile() {
		return false
	}
	endpoints, _ := writer.Endpoints(r.system.URLs, "", "") // the job has been validated
	own := r.Job.Endpoints[s.Endpoint].Addresses()
	return slices.ContainsFunc(endpoints, func(e sqlconn.Endpoint) bool { return slices.Equal(e.Addresses(), own) })
}
