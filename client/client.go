package client

import (
	"io"
	"log/slog"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure a Client. With the zero value it behaves like the command weft without flags, but
// cannot submit to YARN; see Program.
type Options struct {
	// Environ replaces the environment of the process. It names the site's files and the cluster, and has
	// the values of ${env:NAME}.
	Environ []string
	// Defines change site settings, each as "section.key=value".
	Defines []string
	// StateDir is the folder of local runs and their positions; default ~/.weft. It may be on an object store,
	// such as s3://bucket/weft.
	StateDir string
	// Principal and Keytab log in to Kerberos. The default is that of the site, or the ticket of kinit.
	// ProxyUser is the user to act for.
	Principal, Keytab, ProxyUser string
	// Plugins are added to the built-in ones.
	Plugins []plugins.Plugin
	// Program is the file that the nodes of a cluster and detached runs execute. It is weft, or a program that calls
	// cli.Main with the same Plugins. It must be built for this machine, from the same version of weft.
	Program string
	// Printed gets the rows of jobs that print them. By default they are discarded. Runs take
	// turns, and write whole lines.
	Printed io.Writer

	// The following are called by several goroutines, and must return soon.

	// Notify gets the events of all calls and runs.
	Notify func(Event)
	// Log gets the log records of all levels, without secrets.
	Log slog.Handler
	// OnSecret gets each secret before weft uses it, so that the program can keep it out of its own output.
	OnSecret func(secret string)
}

// Client works with the runs of one user at one site.
type Client struct {
	env *operation.Env
}

// New reads the site settings and returns a Client. It connects to nothing.
func New(o Options) (*Client, error) {
	env, err := operation.New(operation.Options(o))
	if err != nil {
		return nil, exported(err)
	}
	return &Client{env}, nil
}
