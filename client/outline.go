package client

import (
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Outline is a job that is being written. It needs only a reader that can connect, and cannot be started.
type Outline struct {
	// Unfinished says why the text is no job yet, or is nil. If it is set, the Outline has no target.
	Unfinished *Error
	// IsSingle says that the job has no rules, and that its reader names what it reads.
	IsSingle bool
	// CanList says that the reader can list its tables. CanGrow says that it has the setting increColumn.
	CanList, CanGrow bool

	outline *outline.Outline
}

// LoadOutline reads the job in o.Text. Unlike Load, it accepts a job without tables and without a usable writer.
func (c *Client) LoadOutline(file string, o LoadOptions) (*Outline, error) {
	result, err := outline.Load(c.env, file, jobload.Options(o))
	return publicOutline(result), exported(err)
}

// Rule is an entry of "tables", with its variables expanded.
type Rule = job.Rule

// Rules returns the rules in their order. The caller must not change them.
func (d *Outline) Rules() []Rule { return d.outline.Rules() }

// SourceID is the same for two outlines that have the same Catalogue.
func (d *Outline) SourceID() string { return d.outline.SourceID() }

func publicOutline(d *outline.Outline) *Outline {
	if d == nil {
		return nil
	}
	return &Outline{Unfinished: convertPointer(d.Unfinished, publicError), IsSingle: d.IsSingle, CanList: d.CanList,
		CanGrow: d.CanGrow, outline: d}
}
