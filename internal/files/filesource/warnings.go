package filesource

import (
	"log/slog"

	"github.com/weft-hadoop/weft/plugins"
)

// WarnOnce logs a problem for the first file that has one of its kind. log may be nil.
func (r *Reader) WarnOnce(log *slog.Logger, kind string, problem error) {
	if _, isKnown := r.warned.LoadOrStore(kind, true); !isKnown && log != nil {
		log.Warn(problem.Error())
	}
}

// RefuseOrWarn returns the problem of a file that contradicts a setting. A job of DataX or FlinkX must give the result of its
// tool, so that job gets only a warning.
func (r *Reader) RefuseOrWarn(setup *plugins.Setup, kind string, problem error) error {
	if setup.Dialect != plugins.DialectDataX && setup.Dialect != plugins.DialectFlinkX {
		return problem
	}
	r.WarnOnce(setup.Log, kind, problem)
	return nil
}
