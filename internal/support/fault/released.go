package fault

import (
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// isReleasedConnecting reads Error.IsConnecting from the error of a plugin that was written for weft 0.6.0 or an earlier
// release. It tells that only by its operation.
func isReleasedConnecting(e *plugins.Error) bool { return strings.HasPrefix(e.Op, "connect to ") }
