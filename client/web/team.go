package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/client/internal/team/dispatch"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/client/internal/team/versions"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// TeamOptions let a Server serve a team, with logins, roles, an audit log and schedules.
type TeamOptions struct {
	// URL is the address that the team opens. It begins with https://, and has no path.
	URL string
	// BehindProxy says that only a reverse proxy reaches the server, and that it sets X-Forwarded-For.
	BehindProxy bool
	// LDAP is the file with the settings of a directory. It may be empty.
	LDAP string
	// MaxRuns and MaxRunsPerConnection limit the active runs. A scheduled run is late if it waits longer than LateAfter.
	MaxRuns, MaxRunsPerConnection int
	LateAfter                     time.Duration
	// OnProblem, if not nil, gets the faults of the schedules, the directory and the certificate, and why LDAP has refused a user.
	OnProblem func(error)
}

// The defaults of TeamOptions.
const (
	DefaultMaxRuns              = 8
	DefaultMaxRunsPerConnection = 4
	DefaultLateAfter            = 30 * time.Minute
)

// teamServer is what a Server has only if it serves a team.
type teamServer struct {
	TeamOptions
	// origin is URL as a browser spells it, and host its host name.
	origin, host string
	// cookie is the name of the session's cookie. It has the port of URL, because a browser shares cookies among all ports.
	cookie     string
	accounts   accounts.File
	directory  *accounts.Directory // may be nil
	sessions   *accounts.Sessions
	audit      audit.Log
	versions   *versions.Store
	dispatcher *dispatch.Dispatcher
}

func usageProblem(subject string, err error, hint string) error {
	problem := errcode.New(errcode.Usage, subject, err)
	problem.Hint = hint
	return problem
}

func (s *Server) openTeam(o TeamOptions) (t *teamServer, err error) {
	folder := team.Folder{Jobs: s.jobs.Name()}
	t = &teamServer{TeamOptions: o, accounts: accounts.File{Folder: folder}, audit: audit.Log{Folder: folder}, versions: &versions.Store{Folder: folder}}
	if t.OnProblem == nil {
		t.OnProblem = func(error) {}
	}
	if err := t.parseURL(); err != nil {
		return nil, err
	}
	if err := t.openLogins(); err != nil {
		return nil, err
	}
	if err := folder.Create(); err != nil {
		return nil, usageProblem("job folder", err, "")
	}
	if err := s.keepDigestKey(folder); err != nil {
		return nil, usageProblem("job folder", err, "")
	}
	registry, err := plugins.NewRegistry((&backend.Config{Plugins: s.options.Client.Plugins}).AllPlugins(nil)...)
	if err != nil {
		return nil, err
	}
	t.dispatcher, err = dispatch.Open(dispatch.Options{Client: s.client, Folder: folder, Versions: t.versions, Config: scheduler.Config{
		MaxRuns:              cmp.Or(o.MaxRuns, DefaultMaxRuns),
		MaxRunsPerConnection: cmp.Or(o.MaxRunsPerConnection, DefaultMaxRunsPerConnection),
		LateAfter:            cmp.Or(o.LateAfter, DefaultLateAfter),
	}, Registry: registry})
	if errors.Is(err, fsys.ErrLocked) {
		return nil, usageProblem("serve "+folder.Jobs, errors.New("another weft ui serves this team"), "end that one first")
	}
	return t, err
}

func (t *teamServer) parseURL() error {
	address, err := url.Parse(strings.ToLower(t.URL))
	if err != nil || address.Hostname() == "" || strings.TrimSuffix(address.String(), "/") != "https://"+address.Host {
		return usageProblem("--url", errors.New("want https://HOST or https://HOST:PORT, without a path"), "behind a proxy, give weft a host name or a port of its own")
	}
	t.host = address.Hostname()
	t.origin = "https://" + strings.TrimSuffix(address.Host, ":443")
	t.cookie = sessionCookie
	if address.Port() != "" && address.Port() != "443" {
		t.cookie += "-" + address.Port()
	}
	return nil
}

func (t *teamServer) openLogins() error {
	users, err := t.accounts.List()
	if err != nil {
		return usageProblem("read the accounts", err, "")
	}
	if t.LDAP != "" {
		if t.directory, err = accounts.LoadDirectory(t.LDAP); err != nil {
			return usageProblem("--ldap "+t.LDAP, err, "docs/guide/15-browser-and-team-server.md describes this file")
		}
	} else if len(users) == 0 {
		jobs := t.accounts.Folder.Jobs
		return usageProblem("serve "+jobs, errors.New("the team has no account"),
			"weft users add NAME --role editor --folder "+job.ShellWord(jobs)+" adds one. Or name a directory with --ldap")
	}
	t.sessions = accounts.NewSessions(t.accounts, t.directory, time.Now)
	return nil
}

// RunSchedules starts and watches the runs of a team until ctx ends. It does nothing without Options.Team.
func (s *Server) RunSchedules(ctx context.Context) {
	t := s.team
	if t == nil {
		return
	}
	go s.jobFiles() // so the first visitor finds the lists ready
	go s.allRuns()
	if t.directory != nil { // a directory that is down must not stop the schedules
		go func() {
			if err := t.directory.Check(); err != nil {
				t.OnProblem(fmt.Errorf("the LDAP directory does not work: %w", err))
			}
		}()
	}
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { t.dispatcher.WatchHealth(ctx, t.OnProblem) })
	watching.Go(func() { s.followDiskTexts(ctx) })
	t.dispatcher.Run(ctx, t.OnProblem)
}
