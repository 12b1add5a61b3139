package hdfs

import "github.com/weft-hadoop/weft/internal/files/tablefiles"

type (
	// ReaderConfig is the reader's side of a job.
	ReaderConfig = tablefiles.ReaderConfig
	// WriterConfig is the writer's side of a job.
	WriterConfig = tablefiles.WriterConfig
	// TxtfileConfig is the writer's side of a job for DataX's txtfilewriter.
	TxtfileConfig = tablefiles.TxtfileConfig
	// Place is what both sides say about where files lie and how their text looks.
	Place = tablefiles.Place
	// Paths is one path or a list of paths.
	Paths = tablefiles.Paths
)
