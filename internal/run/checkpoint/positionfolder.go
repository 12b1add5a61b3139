package checkpoint

import (
	"context"
	"path"
)

// FolderOfPosition returns the folder that has one position of a job, and nothing of another one. It returns "" for an old
// position that does not name its source.
func (r Root) FolderOfPosition(ctx context.Context, name string, p Position) (string, error) {
	if p.Stream.SourceKey == "" {
		return "", nil
	}
	source := r.positions(name, p.Stream.SourceKey).Dir
	streams, err := r.names(ctx, path.Join(source, streamsName))
	if len(streams) == 1 {
		return source, err
	}
	return r.streamFolder(name, p.Stream.SourceKey, p.Stream).Dir, err
}
