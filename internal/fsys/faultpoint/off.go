//go:build !faultpoints

package faultpoint

import (
	"context"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Enabled says whether the program was built with the tag faultpoints.
const Enabled = false

// At is a point in the code. name has the last three parts that the package comment
// describes.
func At(string) {}

// Poison panics if the test wants a writer to panic on a row of this batch.
func Poison(*plugins.Batch) {}

// Hold waits while the test holds readers that have delivered so many rows, or until ctx ends.
func Hold(context.Context, int64) {}

// HoldEnd is Hold for a reader at the end of its split.
func HoldEnd(context.Context) {}

// Connect adds points to the file systems that connect returns.
func Connect(connect fsys.Connect) fsys.Connect { return connect }

// FS adds points to a file system.
func FS(inner fsys.FS) fsys.FS { return inner }
