package hiveserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	tcli "github.com/beltran/gohive/v2/hiveserver"

	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// foreignService is the service of a token that another program got, such as Oozie for a credential of the type hive2.
const foreignService = "hiveserver2ClientToken"

// ownService is the service of the tokens that weft gets. A comma would separate services.
func (u *URL) ownService() string {
	service := "hiveserver2://" + strings.Join(u.hosts, "+")
	if u.settings[keyDiscovery] == "zookeeper" {
		service += u.namespace()
	}
	if user := u.settings[keyProxyUser]; user != "" {
		service += "?" + user
	}
	return service
}

// TokenService lists the services that a token for these servers may have.
func (u *URL) TokenService() string { return u.ownService() + "," + foreignService }

// DelegationToken gets a token by which a process without a ticket logs in. It returns the zero Token if no server's
// login is by Kerberos.
func DelegationToken(ctx context.Context, o Options) (token.Token, error) {
	asked := false
	t, err := firstOf(ctx, o, func(v *server) (t token.Token, err error) {
		if auth := v.chooseAuth(); auth != authKerberos && auth != authToken {
			return t, errNoKerberos // the next server may publish another login
		}
		asked = true
		s, err := v.open(ctx)
		if err != nil {
			return t, err
		}
		defer s.Close() // only the answer counts
		ctx, cancel := within(ctx, callTimeout)
		defer cancel()
		owner := cmp.Or(v.proxyUser(), v.Identity.User())
		renewer, err := s.renewer(ctx, owner)
		if err != nil {
			return t, err
		}
		given, err := checked(s.client.GetDelegationToken(ctx, &tcli.TGetDelegationTokenReq{SessionHandle: s.handle, Owner: owner, Renewer: renewer}))
		if err != nil {
			return t, fmt.Errorf("%w; hadoop.proxyuser.* of the server must let it act as %s", err, owner)
		}
		t, err = token.DecodeURL(given.GetDelegationToken())
		t.Service = o.URL.ownService()
		return t, err
	})
	if !asked && errors.Is(err, errNoKerberos) {
		return t, nil
	}
	return t, err
}

var errNoKerberos = errors.New("the login is not by Kerberos")

// renewer returns who renews a token when its owner asks for that: the user as whom the server runs sessions.
func (s *Session) renewer(ctx context.Context, owner string) (string, error) {
	if doAs, err := s.setting(ctx, "hive.server2.enable.doAs"); err != nil || strings.EqualFold(doAs, "true") {
		return owner, err
	}
	principal, err := s.setting(ctx, "hive.server2.authentication.kerberos.principal")
	return strings.Replace(cmp.Or(principal, s.server.principal), "_HOST", strings.ToLower(s.server.host()), 1), err
}

// setting returns a setting of the server; empty if it is hidden or not set.
func (s *Session) setting(ctx context.Context, key string) (string, error) {
	result, err := s.Query(ctx, "SET "+key)
	if err != nil || len(result.Rows) == 0 || result.Rows[0][0] == nil {
		return "", err
	}
	_, value, _ := strings.Cut(*result.Rows[0][0], "=")
	return value, nil
}

// RenewToken prolongs a token at the server that knows it. The server does not say until when.
func RenewToken(ctx context.Context, o Options, t token.Token) error {
	_, err := firstOf(ctx, o, func(v *server) (*tcli.TRenewDelegationTokenResp, error) {
		s, err := v.open(ctx)
		if err != nil {
			return nil, err
		}
		defer s.Close() // only the answer counts
		ctx, cancel := within(ctx, callTimeout)
		defer cancel()
		return checked(s.client.RenewDelegationToken(ctx, &tcli.TRenewDelegationTokenReq{SessionHandle: s.handle, DelegationToken: t.EncodeURL()}))
	})
	return err
}
