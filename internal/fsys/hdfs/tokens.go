package hdfs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// secured sets the user and the NameNode authentication for a secured cluster.
func secured(conf *hadoopconf.Conf, authority string, o Options) (Options, error) {
	if o.Login == nil {
		o.Login = login.NewSource(login.Options{Env: os.LookupEnv})
	}
	who, err := o.Login.For(conf)
	if refused := (*krb.Error)(nil); errors.As(err, &refused) {
		return o, fmt.Errorf("%w: %w; %s", fsys.ErrLogin, err, refused.Hint)
	}
	if err != nil || who == nil {
		return o, err
	}
	o.User, o.RPC.User, o.RPC.RealUser = who.User(), who.User(), who.RealUser()
	o.RPC.NewTokens = who.Renewed()
	o.RPC.Auth, err = who.Namenode(conf, authority)
	return o, err
}

// DelegationToken asks for a token with which other processes can act as this user. It is the zero Token if the NameNode gives
// none, because it is not secured. renewer is who may renew it.
func (f *FS) DelegationToken(ctx context.Context, renewer string) (token.Token, error) {
	t, ok, err := f.nn.DelegationToken(ctx, renewer)
	if err != nil || !ok {
		return token.Token{}, wrap(ctx, "get delegation token of", "/", err, readOnly)
	}
	t.Service, err = login.NamenodeService(f.conf, f.authority)
	return t, err
}

// RenewDelegationToken renews a token and returns its expiry time. The caller must be its renewer.
func (f *FS) RenewDelegationToken(ctx context.Context, t token.Token) (time.Time, error) {
	until, err := f.nn.RenewDelegationToken(ctx, t)
	return until, wrap(ctx, "renew delegation token of", "/", err, readOnly)
}
