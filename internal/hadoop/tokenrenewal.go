package hadoop

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// Keeper replaces the tokens of a run before they expire. It runs in the ApplicationMaster and uses the keytab of the run:
//
//	0                          75 %            100 % of the renew interval
//	new token, renewed once    the next one    end of the first one, unless it is renewed
//
// It also renews earlier tokens until their maximum lifetime and never cancels them, because a NodeManager uploads logs with
// the tokens of its first container of the run.
type Keeper struct {
	renewer string
	use     func(*token.Credentials)
	log     *slog.Logger
	tokens  *token.Credentials // the newest ones; never changed, only replaced
	issuers []*issuerState
	// current is nil with a keytab. Without one, the Keeper can only renew the token that current returns.
	current func(login.Issuer) (token.Token, error)

	find    func(context.Context, ...Location) ([]login.Issuer, error)
	unfound []Location // their services are looked for again at findDue
	findDue time.Time
}

// issuerState is the state of one service.
type issuerState struct {
	login.Issuer
	due      time.Time     // when it needs the next token
	interval time.Duration // the renew interval; 0: not known yet
	failures int           // in a row
	earlier  []token.Token
}

// The shortest and the longest pause before a failed service is asked again.
const (
	shortestPause = time.Second
	longestPause  = time.Minute
)

// NewKeeper returns a Keeper for the current tokens of a run. The cluster must use a Kerberos login. use is called with all
// tokens after each change.
func (c *Cluster) NewKeeper(now *token.Credentials, use func(*token.Credentials)) *Keeper {
	return &Keeper{renewer: c.identity.Kerberos().Principal(), tokens: now, use: use, log: c.log, find: c.Issuers}
}

// RenewHiveTokens renews the tokens of metastores and HiveServer2 until ctx ends. Each token authenticates its own renewal. YARN
// renews the others. An ApplicationMaster with a keytab uses NewKeeper instead.
func (c *Cluster) RenewHiveTokens(ctx context.Context, named ...Location) {
	if c.identity == nil { // without Kerberos there are no tokens
		return
	}
	issuers, err := c.Issuers(ctx, named...)
	if err != nil {
		c.log.Warn("the tokens of Hive are not renewed", "err", err)
		return
	}
	k := &Keeper{tokens: cmp.Or(c.identity.Tokens(), &token.Credentials{}), log: c.log,
		current: func(i login.Issuer) (token.Token, error) { return c.identity.Token(i.Kind(), i.Name(), i.Service()) }}
	k.add(ctx, slices.DeleteFunc(issuers, func(i login.Issuer) bool { return i.Kind() != token.KindHiveDelegation }))
	k.Run(ctx)
}

// findTimeout limits the search for the services of a location, which may ask HBase's ZooKeeper.
const findTimeout = 10 * time.Second

// Serve keeps tokens for YARN, the default file system and the locations. If the services of a location cannot be found now,
// Run looks for them again.
func (k *Keeper) Serve(ctx context.Context, locations ...Location) {
	issuers, err := k.find(ctx)
	if err != nil {
		k.log.Error("the run lasts only as long as its tokens", "err", err)
		return
	}
	for _, l := range locations {
		search, cancel := context.WithTimeout(ctx, findTimeout)
		found, err := k.find(search, l)
		cancel()
		if err != nil {
			k.log.Warn("no new token: weft tries again", "err", err)
			k.unfound, k.findDue = append(k.unfound, l), time.Now().Add(longestPause)
		}
		issuers = append(issuers, found...)
	}
	k.add(ctx, issuers)
}

// add adds services and fetches a token from each new one. If that fails, the old token stays in use and Run retries.
func (k *Keeper) add(ctx context.Context, issuers []login.Issuer) {
	for _, i := range issuers {
		if !unused(i, k.tokens) && !slices.ContainsFunc(k.issuers, func(have *issuerState) bool { return have.Kind() == i.Kind() && have.Service() == i.Service() }) {
			k.issuers = append(k.issuers, &issuerState{Issuer: i})
		}
	}
	k.replace(ctx)
}

// Run replaces tokens in time until ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	for {
		timer := time.NewTimer(time.Until(k.next()))
		select {
		case <-timer.C:
			k.replace(ctx)
			if again := k.unfound; len(again) > 0 && !k.findDue.After(time.Now()) {
				k.unfound = nil
				k.Serve(ctx, again...)
			}
		case <-ctx.Done():
			timer.Stop()
			return
		}
	}
}

// next is when the first service needs a token.
func (k *Keeper) next() time.Time {
	next := time.Now().Add(time.Hour)
	if len(k.unfound) > 0 {
		next = k.findDue
	}
	for _, s := range k.issuers {
		if s.due.Before(next) {
			next = s.due
		}
	}
	return next
}

// replace gets a new token of every service that needs one now. Without a keytab it renews the present one.
func (k *Keeper) replace(ctx context.Context) {
	now, changed := time.Now(), false
	tokens := &token.Credentials{Tokens: slices.Clone(k.tokens.Tokens), Secrets: k.tokens.Secrets}
	for _, s := range k.issuers {
		var t token.Token
		var err error
		switch {
		case k.current != nil && !s.due.After(now):
			err = s.renewOnly(ctx, k.current)
		case k.current == nil && !s.due.After(now.Add(s.interval/20)): // also replace tokens that are due soon
			t, err = s.obtain(ctx, k.renewer)
		default:
			continue
		}
		if errors.Is(ctx.Err(), context.Canceled) {
			break
		}
		if err != nil {
			k.postpone(s, err)
			continue
		}
		s.due, s.failures = now.Add(max(s.interval*3/4, shortestPause)), 0
		if !t.IsZero() {
			k.log.Info("new token", "service", s.Name(), "next", s.due.UTC().Format(time.RFC3339))
			put(tokens, t)
			changed = true
		}
	}
	if changed {
		k.tokens = tokens
		k.use(tokens)
	}
}

// lastingRefusals are the words with which a server refuses each renewal of a token. Each token that Oozie gets from Hive
// names another renewer. Hive 2 finds another one in each token, because it compares a whole principal with a short name.
var lastingRefusals = []string{
	"non-matching renewer",                            // with the libraries of Hadoop 3
	"tries to renew a token with renewer",             // with those of Hadoop 2
	"can be issued only with kerberos authentication", // Hive 1, if the token is the login
}

func isUnrenewable(err error) bool {
	return err != nil && slices.ContainsFunc(lastingRefusals, func(words string) bool { return strings.Contains(err.Error(), words) })
}

// unrenewedLifetime is how long a token of Hive that cannot be renewed is taken to be valid. Hive's default is a day.
const unrenewedLifetime = time.Hour

// never is longer than any run.
const never = 100 * 365 * 24 * time.Hour

// postpone sets the next try of a service that has failed.
func (k *Keeper) postpone(s *issuerState, err error) {
	pause := min(max(cmp.Or(s.interval/20, time.Duration(s.failures)*shortestPause), shortestPause), longestPause)
	warning := "no new token: weft tries again"
	s.failures++
	if k.current != nil && isUnrenewable(err) {
		k.log.Info("the token lasts one renew interval, because the run may not renew it", "service", s.Name())
		s.due = time.Now().Add(never)
		return
	}
	if k.current != nil {
		pause, warning = retry.Backoff{First: shortestPause, Most: time.Hour}.Pause(s.failures), "the token is not renewed: weft tries again"
	}
	if s.failures == 1 {
		k.log.Warn(warning, "service", s.Name(), "err", err)
	}
	s.due = time.Now().Add(pause)
}

// renewOnly renews the present token. Its remaining lifetime counts as the renew interval.
func (s *issuerState) renewOnly(ctx context.Context, current func(login.Issuer) (token.Token, error)) error {
	t, err := current(s.Issuer)
	if err != nil {
		return err
	}
	until, err := s.Renew(ctx, t)
	if err == nil {
		s.interval = max(time.Until(until), 0)
	}
	return err
}

// put replaces the token of the same service.
func put(c *token.Credentials, t token.Token) {
	for n, e := range c.Tokens {
		if e.Token.Kind == t.Kind && e.Token.Service == t.Service {
			c.Tokens[n].Token = t
			return
		}
	}
	c.Add(t.Service, t)
}

// obtain fetches a token and renews it once. That gives the renew interval without the use of the local clock.
func (s *issuerState) obtain(ctx context.Context, renewer string) (token.Token, error) {
	t, err := s.Fetch(ctx, renewer)
	if err != nil {
		return t, err
	}
	if t.IsZero() {
		s.interval = 24 * time.Hour // for a service without security
		return t, nil
	}
	until, err := s.Renew(ctx, t)
	if s.Kind() == token.KindHiveDelegation && isUnrenewable(err) {
		s.interval = unrenewedLifetime
		return t, nil
	}
	if err != nil {
		return t, err
	}
	id, err := t.Delegation()
	if err != nil {
		return t, err
	}
	s.interval = until.Sub(id.IssueDate)
	s.earlier = slices.DeleteFunc(s.earlier, func(old token.Token) bool {
		_, err := s.Renew(ctx, old)
		return err != nil && expired(old, id.IssueDate)
	})
	s.earlier = append(s.earlier, t)
	return t, nil
}

// expired reports whether a token is past its maximum lifetime.
func expired(t token.Token, now time.Time) bool {
	id, err := t.Delegation()
	return err != nil || id.MaxDate.Before(now)
}
