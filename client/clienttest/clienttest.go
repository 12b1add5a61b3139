// Package clienttest lets tests outside the folder client make calls in their own process that the Go API does not have.
package clienttest

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/cutoverjob"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/migrate/cutover"
)

// Client makes these calls.
type Client struct {
	env *operation.Env
}

// New reads the site settings, as client.New does.
func New(o operation.Options) (*Client, error) {
	env, err := operation.New(o)
	return &Client{env}, err
}

// Cutover does what weft cutover does with a job file. onlyPrepares is the flag --prepare.
func (c *Client) Cutover(ctx context.Context, file string, onlyPrepares bool) (*cutover.Report, error) {
	j, err := jobload.Load(c.env, file, jobload.Options{})
	if err != nil {
		return nil, err
	}
	return cutoverjob.OfJob(ctx, c.env, j, cutoverjob.Options{Prepare: onlyPrepares})
}
