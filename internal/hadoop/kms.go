package hadoop

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/yarnrpc/kms"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// kmsTokens issues the tokens of the KMS of one HDFS. It gives none if that HDFS has no KMS.
type kmsTokens struct{ hdfs hdfsTokens }

var _ login.Issuer = kmsTokens{}

// Name implements login.Issuer.
func (k kmsTokens) Name() string { return "the KMS of " + k.hdfs.Name() }

// Kind implements login.Issuer.
func (k kmsTokens) Kind() string { return token.KindKMSDelegation }

// Service identifies the issuer. The service of its tokens is the URI of the KMS, which is known only after a call to the
// NameNode.
func (k kmsTokens) Service() string { return "KMS of " + k.hdfs.service }

// Fetch implements login.Issuer.
func (k kmsTokens) Fetch(ctx context.Context, renewer string) (t token.Token, err error) {
	err = k.withClient(ctx, func(client *kms.Client) (err error) {
		t, err = client.DelegationToken(ctx, renewer)
		return err
	})
	if errors.Is(err, kms.ErrNoProvider) {
		return token.Token{}, nil
	}
	return t, err
}

// Renew implements login.Issuer.
func (k kmsTokens) Renew(ctx context.Context, t token.Token) (until time.Time, err error) {
	err = k.withClient(ctx, func(client *kms.Client) (err error) {
		until, err = client.RenewDelegationToken(ctx, t)
		return err
	})
	return until, err
}

func (k kmsTokens) withClient(ctx context.Context, call func(*kms.Client) error) error {
	return k.hdfs.withClient(func(fs *hdfs.FS) error {
		client, err := fs.KMS(ctx)
		if err != nil {
			return err
		}
		return call(client)
	})
}
