package web

import (
	"encoding/json"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
)

// runSettings is the job of a run as text, with masked secrets.
type runSettings struct {
	Source, Target, Text string
	HasTables            bool
	Problem              *apierror.Error
}

func (c *call) settingsOf(run *runhandle.Run) runSettings {
	spec, err := run.Spec(c.ctx)
	if err != nil {
		return runSettings{Problem: c.problemOf(err)}
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err = encoder.Encode(spec)
	return runSettings{spec.Reader.Plugin, spec.Writer.Plugin, c.mask.Text(text.String()), spec.HasTables(), c.problemOf(err)}
}
