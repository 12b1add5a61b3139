package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/client/internal/clean"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure a Client: the site (Environ, Defines, StateDir), the login (Principal, Keytab, ProxyUser), further
// Plugins, the Program for clusters and detached runs, and where output goes (Notify, Log, Printed, OnSecret). With the
// zero value a Client behaves like the command weft without flags, but cannot submit to YARN.
type Options = operation.Options

// Client works with the runs of one user at one site.
type Client struct {
	env *operation.Env
}

// New reads the site settings and returns a Client. It connects to nothing.
func New(o Options) (*Client, error) {
	env, err := operation.New(o)
	if err != nil {
		return nil, asError(err)
	}
	return &Client{env}, nil
}

// WithClientTLS returns a Client that obeys what psql and mysql demand of TLS, as by PGSSLMODE or ssl-ca in .my.cnf, in
// each login that has no password of its own. It also presents their certificate, so do not give it a URL from somebody else.
func (c *Client) WithClientTLS() *Client { return &Client{connect.WithClientTLS(c.env)} }

// Backend names a place where runs execute. Each has its own runs and positions.
type Backend = operation.Backend

const (
	// Local is the process that starts the run, as with `weft run`.
	Local = operation.Local
	// YARN is the cluster that the environment names, as with `weft submit`.
	YARN = operation.YARN
	// Kubernetes is the namespace that the kubeconfig and the site settings name, as with `weft submit --cluster kubernetes`.
	Kubernetes = operation.Kubernetes
)

// Plugins describes the built-in plugins and those of the options, with all their settings, by name.
func (c *Client) Plugins() []plugins.Description { return c.env.Plugins() }

// DoctorOptions say how a site is checked. Container also starts one container, and Wait limits the wait for it.
type DoctorOptions = checks.DoctorOptions

// Doctor checks that this machine and its cluster are ready for weft. It creates the staging folder if that is missing.
func (c *Client) Doctor(ctx context.Context, o DoctorOptions) (*CheckReport, error) {
	return withError(checks.Doctor(ctx, c.env, o))
}

type (
	// CleanOptions name the Backend whose runs are cleaned. Without Remove nothing is changed.
	CleanOptions = clean.Options
	// CleanReport lists what was Removed, or would be, and what is Kept although it is old.
	CleanReport = clean.Report
	// CleanItem is one thing that is removed or kept.
	CleanItem = clean.Item
)

// Clean finds what old runs have left behind: their folders, their leftovers in sources and targets, and uploaded
// programs. It never touches an active run, or one whose unfinished commit must be resumed.
func (c *Client) Clean(ctx context.Context, o CleanOptions) (*CleanReport, error) {
	return withError(clean.Clean(ctx, c.env, o))
}
