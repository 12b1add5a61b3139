package yarn

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/backend/yarn/submit"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// renewal holds the newest tokens of a run in its ApplicationMaster.
type renewal struct {
	tokens  atomic.Pointer[token.Credentials]
	cluster *hadoop.Cluster // by Kerberos; nil without a keytab
	keeper  *hadoop.Keeper  // nil without a keytab
}

// newest returns what a new container gets.
func (r *renewal) newest() *token.Credentials { return r.tokens.Load() }

// forContainers is umbilical.ServerOptions.Tokens.
func (r *renewal) forContainers() func() []byte {
	if r.keeper == nil {
		return nil
	}
	return func() []byte {
		tokens := &token.Credentials{Tokens: r.newest().Without(token.KindAMRM).Tokens}
		return tokens.Encode()
	}
}

// firstTokensDeadline limits the wait for the first new tokens. The tokens of the submission are
// usually valid for days.
const firstTokensDeadline = 20 * time.Second

// beginRenewal logs in with the run's keytab and gets new tokens, because the old ones may have
// expired in the queue. If the KDC does not answer, the run starts with the old ones.
func (p *process) beginRenewal(ctx context.Context) {
	p.renewal.tokens.Store(p.credentials)
	if _, renewed := p.session.Getenv(hadoop.EnvRenewed); !renewed {
		return
	}
	cluster, err := hadoop.OpenWithKeytab(hadoop.Options{Env: p.session.Getenv, RetryFor: hadoop.Patience, Log: p.session.Log})
	if err != nil {
		p.session.Log.Error("the run lasts only as long as its tokens", "err", err)
		return
	}
	p.renewal.cluster = cluster
	p.renewal.keeper = cluster.NewKeeper(p.credentials, p.replaceTokens)
	p.serve(ctx)
}

// serve gets tokens for the default file system, where the run folder is, for YARN and for what the job names.
func (p *process) serve(ctx context.Context, named ...hadoop.Location) {
	ctx, cancel := context.WithTimeout(ctx, firstTokensDeadline)
	defer cancel()
	p.renewal.keeper.Serve(ctx, named...)
}

func (p *process) replaceTokens(tokens *token.Credentials) {
	p.renewal.tokens.Store(tokens)
	p.session.Login.Replace(tokens)
}

// renewTokens gets new tokens in time until ctx ends; the caller waits for that.
func (p *process) renewTokens(ctx context.Context) *sync.WaitGroup {
	var running sync.WaitGroup
	if p.renewal.keeper == nil {
		running.Go(func() { p.cluster.RenewHiveTokens(ctx, submit.Locations(p.spec)...) })
		return &running
	}
	running.Go(func() {
		p.serve(ctx, submit.Locations(p.spec)...)
		p.renewal.keeper.Run(ctx)
		if err := p.renewal.cluster.Close(); err != nil {
			p.session.Log.Debug("close the connections of the keytab", "err", err)
		}
	})
	return &running
}

// removeKeytab removes the keytab at the end of the run.
func (p *process) removeKeytab(ctx context.Context) {
	if p.renewal.keeper == nil {
		return
	}
	if err := p.cluster.RemoveKeytab(ctx, p.folder.FS, p.folder.Dir, p.id.Attempt.App); err != nil {
		p.session.Log.Error("the keytab of the run is still in its folder", "err", err)
	}
}

// useTokens takes new tokens of the run in a container.
func (p *process) useTokens(encoded []byte) {
	tokens, err := token.Decode(encoded)
	if err == nil && len(tokens.Tokens) == 0 {
		err = errors.New("there is none")
	}
	if err != nil {
		p.session.Log.Error("new tokens cannot be used", "err", err)
		return
	}
	p.session.Log.Info("new tokens")
	p.session.Login.Replace(tokens)
}
