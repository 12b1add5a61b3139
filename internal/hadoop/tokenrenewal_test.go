package hadoop

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// service gives tokens for an hour, which can be renewed for three. Its clock is a day ahead.
type service struct {
	name    string
	down    atomic.Bool
	issued  int
	mu      sync.Mutex           // of until, which a test reads while the keeper runs
	until   map[string]time.Time // by password
	renewed map[string]int
}

const ahead = 24 * time.Hour

func (s *service) Name() string    { return s.name }
func (s *service) Kind() string    { return token.KindHDFSDelegation }
func (s *service) Service() string { return s.name }

func (s *service) Fetch(_ context.Context, renewer string) (token.Token, error) {
	if s.down.Load() {
		return token.Token{}, errors.New("down")
	}
	if renewer != "alice@R" {
		return token.Token{}, fmt.Errorf("renewer %s", renewer)
	}
	s.issued++
	now := time.Now().Add(ahead)
	// AbstractDelegationTokenIdentifier: version, owner, renewer, real user, issue date, maximum date, sequence, key
	id := append([]byte{0, 0, 0, 0}, vlong(now.UnixMilli())...)
	id = append(append(id, vlong(now.Add(3*time.Hour).UnixMilli())...), byte(s.issued), 1)
	return token.Token{Kind: s.Kind(), Service: s.name, Identifier: id, Password: fmt.Appendf(nil, "%s-%d", s.name, s.issued)}, nil
}

// vlong writes a time as WritableUtils does: 6 bytes for this century.
func vlong(ms int64) []byte {
	return []byte{0x8a, byte(ms >> 40), byte(ms >> 32), byte(ms >> 24), byte(ms >> 16), byte(ms >> 8), byte(ms)}
}

func (s *service) Renew(_ context.Context, t token.Token) (time.Time, error) {
	id, err := t.Delegation()
	if err != nil {
		return time.Time{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now, name := time.Now().Add(ahead), string(t.Password)
	if last, known := s.until[name]; known && last.Before(now) || s.down.Load() {
		return time.Time{}, errors.New("token has ended")
	}
	s.until[name] = now.Add(time.Hour)
	if id.MaxDate.Before(s.until[name]) {
		s.until[name] = id.MaxDate
	}
	s.renewed[name]++
	return s.until[name], nil
}

func newService(name string) *service {
	return &service{name: name, until: map[string]time.Time{}, renewed: map[string]int{}}
}

// A token is replaced in time whatever the clocks say and whatever fails in between; the earlier ones are renewed to their last day.
func TestKeeper(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		one, two := newService("one"), newService("two")
		now := &token.Credentials{}
		now.Add("x", token.Token{Kind: token.KindHDFSDelegation, Service: "one", Password: []byte("submitted")})
		now.Add("y", token.Token{Kind: token.KindHBaseAuth, Service: "one", Password: []byte("other")})
		var newest *token.Credentials
		k := &Keeper{renewer: "alice@R", tokens: now, log: slog.New(slog.DiscardHandler), use: func(c *token.Credentials) { newest = c }}
		ctx, cancel := context.WithCancel(t.Context())
		k.add(ctx, []login.Issuer{one})
		two.down.Store(true)
		k.add(ctx, []login.Issuer{one, two})
		if one.issued != 1 || password(newest, "one") != "one-1" || password(newest, "two") != "" || len(newest.Tokens) != 2 {
			t.Fatalf("at first: %d tokens of one, %v", one.issued, newest)
		}
		two.down.Store(false)
		go k.Run(ctx)
		time.AfterFunc(10*time.Hour, func() { one.down.Store(true) }) // for less time than a token has left
		time.AfterFunc(10*time.Hour+12*time.Minute, func() { one.down.Store(false) })
		hours := time.NewTicker(time.Hour)
		defer hours.Stop()
		for hour := range 24 {
			<-hours.C
			synctest.Wait()
			for _, s := range []*service{one, two} {
				s.mu.Lock()
				if p := password(newest, s.name); s.until[p].Before(time.Now().Add(ahead)) {
					t.Errorf("hour %d: token %q has ended at %s", hour, p, s.until[p])
				}
				s.mu.Unlock()
			}
		}
		cancel()
		synctest.Wait()
		if one.renewed["one-1"] < 3 || one.issued > 40 {
			t.Errorf("%d tokens, the first one renewed %d times", one.issued, one.renewed["one-1"])
		}
		if password(now, "one") != "submitted" {
			t.Error("the tokens of the start were changed")
		}
	})
}

func password(c *token.Credentials, service string) string {
	t, _ := c.ByService(token.KindHDFSDelegation, service)
	return string(t.Password)
}

// A service that has failed is asked again before the token ends that it gave last, however short its life is.
func TestKeeperRetriesWithinTheLifeOfAToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const interval = time.Minute
		down := newService("down")
		down.down.Store(true)
		k := &Keeper{tokens: &token.Credentials{}, log: slog.New(slog.DiscardHandler), issuers: []*issuerState{{Issuer: down, interval: interval}}}
		k.replace(t.Context())
		if pause := time.Until(k.next()); pause >= interval/4 {
			t.Errorf("the next try is in %s, and the token has %s left", pause, interval/4)
		}
	})
}

func TestKeeperFindsAServiceThatWasDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		back := time.Now().Add(5 * time.Minute)
		k := &Keeper{renewer: "alice@R", tokens: &token.Credentials{}, log: slog.New(slog.DiscardHandler), use: func(*token.Credentials) {}}
		k.find = func(_ context.Context, locations ...Location) (found []login.Issuer, _ error) {
			for _, l := range locations {
				if l.URI == "late" && time.Now().Before(back) {
					return nil, errors.New("ZooKeeper is down")
				}
				found = append(found, newService(l.URI))
			}
			return found, nil
		}
		ctx, cancel := context.WithDeadline(t.Context(), back.Add(2*longestPause))
		defer cancel()
		if k.Serve(ctx, Location{URI: "late"}, Location{URI: "other"}); password(k.tokens, "other") == "" || password(k.tokens, "late") != "" {
			t.Errorf("at first: %v", k.tokens)
		}
		if k.Run(ctx); password(k.tokens, "late") == "" {
			t.Errorf("later: %v", k.tokens)
		}
	})
}

// Every ApplicationMaster without a keytab calls RenewHiveTokens, also on a cluster without Kerberos.
func TestNoHiveTokensWithoutKerberos(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	new(Cluster).RenewHiveTokens(ctx)
	if ctx.Err() != nil {
		t.Error("it has waited, although there is nothing to renew")
	}
}
