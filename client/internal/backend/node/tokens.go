package node

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// renewal holds the newest tokens of a run in its ApplicationMaster.
type renewal struct {
	tokens  atomic.Pointer[token.Credentials]
	cluster *hadoop.Cluster // by Kerberos; nil without a keytab
	keeper  *hadoop.Keeper  // nil without a keytab
}

// forContainers is umbilical.ServerOptions.Tokens.
func (r *renewal) forContainers() func() []byte {
	if r.keeper == nil {
		return nil
	}
	return func() []byte {
		tokens := &token.Credentials{Tokens: r.tokens.Load().Without(token.KindAMRM).Tokens}
		return tokens.Encode()
	}
}

// firstTokensDeadline limits the wait for the first new tokens. The tokens of the submission are
// usually valid for days.
const firstTokensDeadline = 20 * time.Second

// beginRenewal logs in with the run's keytab and gets new tokens, because the old ones may have
// expired in the queue. If the KDC does not answer, the run starts with the old ones.
func (p *Process) beginRenewal(ctx context.Context) {
	p.renewal.tokens.Store(p.Credentials)
	if _, renewed := p.Session.Getenv(hadoop.EnvRenewed); !renewed {
		return
	}
	cluster, err := hadoop.OpenWithKeytab(p.KeytabDir, hadoop.Options{Env: p.Session.Getenv, RetryFor: hadoop.RetryTimeout, Log: p.Session.Log})
	if err != nil {
		p.Session.Log.Error("the run lasts only as long as its tokens", "err", err)
		return
	}
	if p.IsWithoutYARN {
		cluster.OmitYARN()
	}
	p.renewal.cluster = cluster
	p.renewal.keeper = cluster.NewKeeper(p.Credentials, p.replaceTokens)
	p.serve(ctx, backend.LocationsOf(p.URI)...)
}

// serve gets tokens for the default file system, for YARN and for the named services.
func (p *Process) serve(ctx context.Context, named ...hadoop.Location) {
	ctx, cancel := context.WithTimeout(ctx, firstTokensDeadline)
	defer cancel()
	p.renewal.keeper.Serve(ctx, named...)
}

func (p *Process) replaceTokens(tokens *token.Credentials) {
	p.renewal.tokens.Store(tokens)
	p.Session.Login.Replace(tokens)
}

// renewTokens gets new tokens in time until ctx ends.
func (p *Process) renewTokens(ctx context.Context) {
	if p.renewal.keeper == nil {
		p.Cluster.RenewHiveTokens(ctx, backend.Locations(p.Spec, p.Session.Registry)...)
		return
	}
	p.serve(ctx, backend.Locations(p.Spec, p.Session.Registry)...)
	p.renewal.keeper.Run(ctx)
	if err := p.renewal.cluster.Close(); err != nil {
		p.Session.Log.Debug("close the connections of the keytab", "err", err)
	}
}

// timeToStop is how long before the end of its tokens a repeated run stops. With short lifetimes it is a quarter of the rest.
const timeToStop = 10 * time.Minute

// stopBeforeTokensEnd stops a repeated run that cannot replace its tokens, while it can still store its result. Later each round
// would fail, and the run would look active and move nothing.
func (p *Process) stopBeforeTokensEnd(ctx context.Context, master backend.Coordinator) {
	if !p.Spec.Repeats() || p.ReplacesTokens() || p.Credentials == nil {
		return
	}
	end, _ := hadoop.EndOf(p.Credentials.Without(token.KindAMRM).Tokens)
	rest := time.Until(end)
	if end.IsZero() || retry.Sleep(ctx, rest-min(rest/4, timeToStop)) != nil {
		return
	}
	const cause = "the tokens of the run reach their maximum lifetime at %s; with --principal and --keytab it gets new ones"
	master.Kill(plugins.ReasonAuth, fmt.Sprintf(cause, end.UTC().Format(time.RFC3339)), 0)
}

// Tokens returns the newest tokens and keys of a master.
func (p *Process) Tokens() *token.Credentials { return p.renewal.tokens.Load() }

// ReplacesTokens reports whether this master gets new tokens with a keytab.
func (p *Process) ReplacesTokens() bool { return p.renewal.keeper != nil }

// useTokens takes new tokens of the run in a container.
func (p *Process) useTokens(encoded []byte) {
	tokens, err := token.Decode(encoded)
	if err == nil && len(tokens.Tokens) == 0 {
		err = errors.New("there is none")
	}
	if err != nil {
		p.Session.Log.Error("new tokens cannot be used", "err", err)
		return
	}
	p.Session.Log.Info("new tokens")
	p.Session.Login.Replace(tokens)
}
