package cli

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/web"
)

// teamFlags are the flags of weft ui that serve a team.
type teamFlags struct {
	web.TeamOptions
	listen, certificate, key string
}

func (f *teamFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.listen, "listen", "", "serve a team on `HOST:PORT`, with logins and schedules")
	flags.StringVar(&f.URL, "url", "", "the address that the team opens, such as https://weft.example.com")
	flags.StringVar(&f.certificate, "tls-cert", "", "PEM file with the certificate of the server and its chain")
	flags.StringVar(&f.key, "tls-key", "", "PEM file with the key of that certificate")
	flags.BoolVar(&f.BehindProxy, "behind-proxy", false, "a reverse proxy has TLS, and sets X-Forwarded-For")
	flags.StringVar(&f.LDAP, "ldap", "", "JSON file with an LDAP directory, and the groups of each role")
	flags.IntVar(&f.MaxRuns, "max-runs", web.DefaultMaxRuns, "the limit of active runs")
	flags.IntVar(&f.MaxRunsPerConnection, "max-runs-per-connection", web.DefaultMaxRunsPerConnection, "the limit of active runs that read or write one server")
	flags.DurationVar(&f.LateAfter, "late-after", web.DefaultLateAfter, "send a notice if a scheduled run waits longer for its start")
}

// check refuses the flags that do not fit together.
func (f *teamFlags) check(cmd *cobra.Command) error {
	if !cmd.Flags().Changed("listen") {
		return refuseFlags(cmd, "needs --listen", "url", "tls-cert", "tls-key", "behind-proxy", "ldap", "max-runs", "max-runs-per-connection", "late-after")
	}
	switch {
	case f.listen == "" || f.URL == "":
		return errors.New("--listen needs HOST:PORT, and --url with the address that the team opens")
	case (f.certificate == "") != (f.key == ""):
		return errors.New("--tls-cert and --tls-key need each other")
	case f.certificate == "" && !f.BehindProxy:
		return errors.New("passwords need TLS: add --tls-cert and --tls-key, or --behind-proxy")
	case f.MaxRuns < 1 || f.MaxRunsPerConnection < 1 || f.LateAfter <= 0:
		return errors.New("--max-runs, --max-runs-per-connection and --late-after must be above 0")
	}
	return refuseFlags(cmd, "and --listen exclude each other; weft users gives roles and tokens", "port", "read-only", "token-file")
}

func refuseFlags(cmd *cobra.Command, why string, names ...string) error {
	for _, name := range names {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s %s", name, why)
		}
	}
	return nil
}

func (e *env) serveTeam(ctx context.Context, server *web.Server, f teamFlags) error {
	listener, err := web.ListenAt(f.listen, f.certificate, f.key)
	if err != nil {
		return err
	}
	err = e.print("link", map[string]any{"link": f.URL, "port": listener.Port}, func() string { return "weft ui serves its team at " + f.URL + "\n" })
	if err != nil {
		return err
	}
	var scheduling sync.WaitGroup
	defer scheduling.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	scheduling.Go(func() { server.RunSchedules(ctx) })
	return listener.Serve(ctx, server)
}
