package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/targets"
)

// Scratch is a table that weft doctor --target has taken for its trial.
type Scratch struct {
	// Plugin is the name of its writer.
	Plugin string
	// ReaderKeys names the settings of that plugin's reader.
	ReaderKeys []string

	scratch *targets.Scratch
}

// NewScratch makes the target of a job with one table ready for a trial. It refuses a target whose name lacks the mark, which
// is a random text. The caller must call Remove.
func (c *Client) NewScratch(ctx context.Context, j *Job, mark string) (*Scratch, error) {
	result, err := targets.NewScratch(ctx, c.env, j.internal(), mark)
	return publicScratch(result), exported(err)
}

// Describe returns the texts of the writer's checks, which name the version of a server.
func (s *Scratch) Describe(ctx context.Context) (text string) { return s.scratch.Describe(ctx) }

// Remove drops the table with all that weft has stored about it.
func (s *Scratch) Remove(ctx context.Context) (err error) {
	return exported(s.scratch.Remove(ctx))
}

func publicScratch(s *targets.Scratch) *Scratch {
	if s == nil {
		return nil
	}
	return &Scratch{Plugin: s.Plugin, ReaderKeys: s.ReaderKeys, scratch: s}
}
