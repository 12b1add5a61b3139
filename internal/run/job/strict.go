package job

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// CopyArgument and SyncArgument begin Spec.Arguments in a job that weft copy or weft sync has built.
const CopyArgument, SyncArgument = "<(weft copy ", "<(weft sync "

// IsStrict reports whether a job is refused even for some runs that lose and double no row. That holds for weft copy, and for jobs
// with tables, requireEmptyTarget or "create": "missing". Other jobs may rely on such a run.
func (s *Spec) IsStrict() bool {
	if s.HasTables() || s.Table != nil || s.Setting.RequireEmptyTarget || strings.HasPrefix(s.Arguments, CopyArgument) {
		return true
	}
	var writer struct {
		Create string `json:"create"`
	}
	return json.Unmarshal(s.Writer.Config, &writer) == nil && writer.Create == "missing"
}

// IsCopy reports whether a job is meant to reproduce its source. Its result says what the target lacks.
func (s *Spec) IsCopy() bool { return s.Dialect == plugins.DialectNative && s.IsStrict() }

// readsAll returns plugins.Setup.ReadsAll. A writer that lists its columns expects those of SELECT *.
func (s *Spec) readsAll() bool {
	var writer struct {
		Column json.RawMessage `json:"column"`
	}
	return s.IsCopy() && json.Unmarshal(s.Writer.Config, &writer) == nil && (writer.Column == nil || bytes.Contains(writer.Column, []byte(`"*"`)))
}
