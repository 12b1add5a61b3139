package krb

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/flags"
	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/types"
)

// Options say who logs in.
type Options struct {
	// Env looks up KRB5_CONFIG and KRB5CCNAME, as os.LookupEnv does.
	Env func(name string) (string, bool)
	// Principal and Keytab select a keytab login. The realm defaults to default_realm. If both are empty, the ticket cache is
	// used.
	Principal, Keytab string
	// Password takes the place of Keytab.
	Password string
}

// Login is one identity. It is safe for concurrent use.
type Login struct {
	conf  *conf
	name  types.PrincipalName
	realm string
	found sync.Map // the realm in which each service was found

	// The credentials are one of these.
	keytab   string // file
	cache    string // name
	password *password

	turn    chan struct{} // a lock for the rest
	kdcs    kdcs
	tgts    map[string]*Ticket // by realm
	tickets map[string]*Ticket // by service
	renewed time.Time          // the last try to renew the TGT
}

// New reads the configuration and the credentials, without contacting a KDC. Errors are of type *Error.
func New(o Options) (*Login, error) {
	if (o.Principal == "") != (o.Keytab == "" && o.Password == "") {
		return nil, &Error{Text: "a keytab needs its principal, and a principal its keytab; only one of both is given", Hint: "give both, or none of them to use the tickets of kinit"}
	}
	c, err := loadConf(o.Env)
	if err != nil {
		return nil, err
	}
	l := &Login{conf: c, keytab: o.Keytab, turn: make(chan struct{}, 1), kdcs: kdcs{conf: c, answered: map[string]endpoint{}},
		tgts: map[string]*Ticket{}, tickets: map[string]*Ticket{}}
	if o.Principal == "" {
		return l, l.findCache(o.Env)
	}
	name, realm, ok := strings.Cut(o.Principal, "@")
	if !ok {
		realm = c.defaultRealm()
	}
	if realm == "" {
		return nil, &Error{Text: fmt.Sprintf("principal %s has no realm, and %s names no default_realm", name, c.path), Hint: "write it as " + name + "@REALM"}
	}
	l.name, l.realm = types.NewPrincipalName(nametype.KRB_NT_PRINCIPAL, name), realm
	if o.Password != "" {
		l.keytab, l.password = "", &password{text: o.Password, salt: l.name.GetSalt(realm)}
	}
	_, err = l.secret()
	return l, err
}

// Principal returns the name with its realm: alice@EXAMPLE.COM.
func (l *Login) Principal() string { return principalName(l.name.NameString, l.realm) }

// DefaultRealm is that of krb5.conf.
func (l *Login) DefaultRealm() string { return l.conf.defaultRealm() }

// RealmOf returns the realm of a service such as nn/nn1.example.com. It comes from an earlier call of Ticket or from
// krb5.conf, and defaults to the user's realm.
func (l *Login) RealmOf(service string) string {
	if realm, ok := l.found.Load(service); ok {
		return realm.(string)
	}
	if realm := l.conf.mappedRealm(hostOf(service)); realm != "" {
		return realm
	}
	return l.realm
}

// String names the principal and its source, for logs.
func (l *Login) String() string {
	if l.keytab != "" {
		return l.Principal() + " by keytab " + l.keytab
	}
	if l.password != nil {
		return l.Principal() + " by password"
	}
	return l.Principal() + " by ticket cache " + l.cache
}

// Ticket returns a ticket for a service such as nn/nn1.example.com, from the realm of its host. It returns an *Error or the
// error of ctx. The exchange with the KDCs goes on when ctx ends, so that a later call succeeds even if they are slow.
func (l *Login) Ticket(ctx context.Context, service string) (*Ticket, error) {
	return l.inTurn(ctx, func(ctx context.Context) (*Ticket, error) { return l.ticket(ctx, service) })
}

// LogIn logs in now, unless the login is still valid. Ticket does that by itself, and has the same errors.
func (l *Login) LogIn(ctx context.Context) error {
	_, err := l.inTurn(ctx, func(ctx context.Context) (*Ticket, error) {
		if l.tgts[l.realm].valid() {
			return nil, nil
		}
		return nil, l.failure("", l.logIn(ctx))
	})
	return err
}

// inTurn runs an exchange with the KDCs after those that have begun.
func (l *Login) inTurn(ctx context.Context, exchange func(context.Context) (*Ticket, error)) (*Ticket, error) {
	select {
	case l.turn <- struct{}{}:
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	var t *Ticket
	done := make(chan error, 1)
	go func() { // each request has a time limit
		defer func() { <-l.turn }()
		var err error
		t, err = exchange(context.WithoutCancel(ctx))
		done <- err
	}()
	select {
	case err := <-done:
		return t, err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

func (l *Login) ticket(ctx context.Context, service string) (*Ticket, error) {
	l.renew(ctx)
	t := l.tickets[service]
	if !t.valid() {
		var err error
		if t, err = l.newTicket(ctx, service); err != nil {
			return nil, err
		}
		l.tickets[service] = t
	}
	l.found.Store(service, t.Ticket.Realm)
	return t, nil
}

// newTicket tries the current TGT and then a new login, because a KDC may refuse a TGT that seems valid.
func (l *Login) newTicket(ctx context.Context, service string) (*Ticket, error) {
	if l.tgts[l.realm].valid() {
		if t, err := l.serviceTicket(ctx, service); err == nil || isUnreachable(err) {
			return t, l.failure(service, err)
		}
	}
	if err := l.logIn(ctx); err != nil {
		return nil, l.failure("", err)
	}
	t, err := l.serviceTicket(ctx, service)
	return t, l.failure(service, err)
}

// logIn reads the credentials again, and replaces the TGTs. It keeps the old ones if that fails.
func (l *Login) logIn(ctx context.Context) error {
	if l.cache != "" {
		old := l.tgts
		l.tgts = map[string]*Ticket{}
		err := l.readCache()
		if err != nil {
			l.tgts = old
		}
		return err
	}
	keys, err := l.secret()
	if err != nil {
		return err
	}
	tgt, err := l.askAS(ctx, keys)
	if err == nil {
		l.tgts = map[string]*Ticket{l.realm: tgt}
	}
	return err
}

func (l *Login) secret() (secret, error) {
	if l.password != nil {
		return l.password, nil
	}
	return l.readKeytab()
}

// renew extends the TGT of a ticket cache in the second half of its life, as kinit -R does. After a failure the old one is
// still valid, and the next try comes when half of its remaining time is over. The cache is not changed.
func (l *Login) renew(ctx context.Context) {
	tgt := l.tgts[l.realm]
	if !tgt.valid() || !tgt.renewUntil.After(tgt.end) || min(time.Since(tgt.start), time.Since(l.renewed)) < time.Until(tgt.end) {
		return
	}
	l.renewed = time.Now()
	if next, err := l.askTGS(ctx, tgt, tgtName(l.realm), flags.Renew, flags.Renewable); err == nil {
		l.tgts[l.realm] = next
	}
}
