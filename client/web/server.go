package web

import (
	"embed"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
	"github.com/weft-hadoop/weft/internal/ui/page"
	"github.com/weft-hadoop/weft/plugins/all"
)

//go:embed templates texts styles scripts
var files embed.FS

// Options configure a Server.
type Options struct {
	// Client configures the client that does the work.
	Client client.Options
	// Jobs is the folder of the job files; default the working folder. No file outside it is opened.
	Jobs string
	// ReadOnly removes everything that edits, connects or starts.
	ReadOnly bool
	// Token is the bearer token of /api/v1. Without one, the API refuses every request.
	Token string
	// Team, if not nil, replaces the link and Token by accounts. The caller must also call RunSchedules.
	Team *TeamOptions
}

// Server is the handler of weft ui. Without Options.Team, serve it on loopback only; see Listen and ListenAt.
type Server struct {
	options Options
	client  *operation.Env
	jobs    *os.Root // its name is an absolute path
	kit     *page.Kit
	tiles   systems // in English
	chinese translations
	mask    *secretmask.Masker // knows the secrets that the client has used
	keys    *keys
	team    *teamServer // nil if it serves one person
	routes  []urlRoute
	mux     *http.ServeMux
	states  sync.Map // of the areas; see stateOf
}

// New returns a Server. It connects to nothing.
func New(o Options) (*Server, error) {
	s := &Server{kit: page.NewKit(files), mask: new(secretmask.Masker), keys: newKeys(o.Token), mux: http.NewServeMux()}
	onSecret := o.Client.OnSecret
	o.Client.OnSecret = func(secret string) {
		s.mask.Add(secret)
		if onSecret != nil {
			onSecret(secret)
		}
	}
	var err error
	if s.client, err = operation.New(o.Client); err != nil {
		return nil, err
	}
	list := append(all.List(all.Needs{Printed: io.Discard}), o.Client.Plugins...)
	s.tiles = systemsOf(list)
	if s.chinese, err = translationsOf(list); err != nil {
		return nil, err
	}
	if o.Jobs, err = filepath.Abs(o.Jobs); err == nil {
		s.jobs, err = os.OpenRoot(o.Jobs)
	}
	if err != nil {
		problem := errcode.New(errcode.Usage, "job folder", err)
		problem.Hint = "name a folder that exists"
		return nil, problem
	}
	s.options = o
	routes := allRoutes()
	if o.Team != nil {
		routes = slices.Concat(routes, teamRoutes(), passwordRoutes(), monitorRoutes(), manyJobsRoutes(), jobFileRoutes())
		if s.team, err = s.openTeam(*o.Team); err != nil {
			_ = s.jobs.Close() // it was only read
			return nil, err
		}
	}
	if err := s.addRoutes(routes); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Close releases the job folder and what the areas hold. Runs continue.
func (s *Server) Close() error {
	for _, state := range s.states.Range {
		if c, ok := state.(interface{ close() }); ok {
			c.close()
		}
	}
	if s.team != nil {
		return errors.Join(s.team.dispatcher.Close(), s.jobs.Close())
	}
	return s.jobs.Close()
}

// Link returns a new link to the server on a port. It lets one browser in, and replaces the previous link.
func (s *Server) Link(port int) string {
	return fmt.Sprintf("http://%s:%d%s?token=%s", s.keys.host, port, loginPath, s.keys.newLinkToken())
}

// stateOf returns the one value of a type that an area keeps in a server, such as a cache. It starts as the zero
// value, and needs its own lock. If it has a method close, Close calls that.
func stateOf[T any](s *Server) *T {
	state, ok := s.states.Load(reflect.TypeFor[T]())
	if !ok {
		state, _ = s.states.LoadOrStore(reflect.TypeFor[T](), new(T))
	}
	return state.(*T)
}
