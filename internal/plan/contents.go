package plan

import (
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// noSettings is the empty configuration of a reader that a writer has set up.
type noSettings struct{}

// Validate implements plugins.Config.
func (*noSettings) Validate() []plugins.Finding { return nil }

// OfContents returns the target of a job as the source of a job of its own, whose only plugin is the reader of contents.
func (o Options) OfContents(contents plugins.Contents) (Options, error) {
	name := o.Spec.Writer.Plugin
	registry, err := plugins.NewRegistry(plugins.Plugin{
		Name:            name,
		NewReaderConfig: func() plugins.Config { return new(noSettings) },
		NewReader:       func(_ plugins.Config, setup plugins.Setup) (plugins.Reader, error) { return contents.NewReader(setup) },
	})
	spec := &job.Spec{Name: o.Spec.Name, Dialect: plugins.DialectNative, Setting: o.Spec.Setting, Pool: o.Spec.Pool,
		Reader: job.Side{Plugin: name, Config: []byte("{}")}, Writer: job.Side{Config: []byte("{}")}}
	spec.Setting.CurrentRows = false
	spec.Setting.RequireEmptyTarget = true // so it reads all columns, as a copy does
	return Options{Spec: spec, Run: o.Run, Registry: registry, Log: o.Log}, err
}
