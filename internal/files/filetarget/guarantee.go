package filetarget

import (
	"context"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.GuaranteeReporter = (*Target)(nil)

// Guarantee implements plugins.GuaranteeReporter. Runs that replace files in the same folder need a lock, and
// the lock needs an exclusive create.
func (t *Target) Guarantee() (plugins.Guarantee, string) {
	err := t.openFS(context.Background()) // it opens no connection
	switch {
	case err != nil || fsys.IsExclusive(t.fs): // the next use of the target reports the error
		return plugins.ExactlyOnce, "the output becomes visible in one commit of the units that were accepted"
	case t.Single.Name != "":
		return plugins.ExactlyOnce, "the file gets its name when it is complete; this file system cannot keep another run from replacing it at the same moment"
	case t.Mode == Append:
		return plugins.ExactlyOnce, "when all units are accepted, their files become visible one after the other"
	}
	return plugins.AtLeastOnce, "this file system cannot keep other runs out of the folder: if two runs replace its files at the same time, the rows of both may stay"
}
