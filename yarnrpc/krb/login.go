package krb

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"time"

	"github.com/jcmturner/gokrb5/v8/client"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// Options say who logs in.
type Options struct {
	// Env looks up KRB5_CONFIG and KRB5CCNAME, as os.LookupEnv does.
	Env func(name string) (string, bool)
	// Principal and Keytab select a keytab login. The realm defaults to default_realm. If both are empty, the ticket cache is
	// used.
	Principal, Keytab string
}

// Login is one identity. It is safe for concurrent use.
type Login struct {
	conf      *conf
	principal string // with its realm
	keytab    string // file; empty for a ticket cache
	cache     string // file; empty for a keytab

	mu     sync.Mutex
	client *client.Client // nil: log in first
}

// Ticket is a service ticket with its session key.
type Ticket struct {
	Ticket messages.Ticket     // for the service alone
	Key    types.EncryptionKey // secret
	Client types.PrincipalName // who it is for
	Realm  string              // of the client
}

// New reads the configuration and the credentials, without contacting a KDC. Errors are of type *Error.
func New(o Options) (*Login, error) {
	if (o.Principal == "") != (o.Keytab == "") {
		return nil, &Error{Text: "a keytab needs its principal, and a principal its keytab; only one of both is given", Hint: "give both, or none of them to use the tickets of kinit"}
	}
	c, err := loadConf(o.Env)
	if err != nil {
		return nil, err
	}
	l := &Login{conf: c, keytab: o.Keytab, principal: o.Principal}
	if o.Keytab == "" {
		if l.cache, err = c.cachePath(o.Env); err != nil {
			return nil, err
		}
	} else if !strings.Contains(l.principal, "@") {
		if c.LibDefaults.DefaultRealm == "" {
			return nil, &Error{Text: fmt.Sprintf("principal %s has no realm, and %s names no default_realm", l.principal, c.path), Hint: "write it as " + l.principal + "@REALM"}
		}
		l.principal += "@" + c.LibDefaults.DefaultRealm
	}
	l.client, err = l.open()
	return l, err
}

// Principal returns the name with its realm: alice@EXAMPLE.COM.
func (l *Login) Principal() string { return l.principal }

// DefaultRealm is that of krb5.conf.
func (l *Login) DefaultRealm() string { return l.conf.LibDefaults.DefaultRealm }

// RealmOf returns the realm of a service such as nn/nn1.example.com. It comes from krb5.conf or an earlier call of Ticket,
// and defaults to the user's realm.
func (l *Login) RealmOf(service string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, host, _ := strings.Cut(service, "/")
	if realm := l.conf.ResolveRealm(host); realm != "" {
		return realm
	}
	return l.realm()
}

func (l *Login) realm() string {
	_, realm, _ := strings.Cut(l.principal, "@")
	return realm
}

// source names where the credentials come from.
func (l *Login) source() string {
	if l.keytab != "" {
		return "keytab " + l.keytab
	}
	return "ticket cache " + l.cache
}

// open reads the file of the credentials.
func (l *Login) open() (*client.Client, error) {
	if l.keytab != "" {
		return l.openKeytab()
	}
	cache, err := loadCache(l.cache)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, &Error{Text: fmt.Sprintf("no Kerberos ticket: there is no ticket cache %s (%s)", l.cache, l.conf.path), Hint: "kinit"}
	}
	if err != nil {
		return nil, &Error{Text: fmt.Sprintf("read ticket cache %s: %v", l.cache, err), Hint: "kinit makes a new one"}
	}
	if owner := cache.GetClientPrincipalName().PrincipalNameString() + "@" + cache.GetClientRealm(); l.principal == "" {
		l.principal = owner
	} else if owner != l.principal {
		return nil, &Error{Text: fmt.Sprintf("ticket cache %s had the tickets of %s, and now has those of %s", l.cache, l.principal, owner), Hint: "kinit " + l.principal}
	}
	ends := time.Time{}
	for _, c := range cache.GetEntries() {
		if name := c.Server.PrincipalName.NameString; len(name) == 2 && name[0] == "krbtgt" && name[1] == cache.GetClientRealm() {
			ends = c.EndTime
		}
	}
	switch now := time.Now(); {
	case ends.IsZero():
		return nil, &Error{Text: fmt.Sprintf("ticket cache %s has no ticket-granting ticket of %s", l.cache, l.principal), Hint: "kinit " + l.principal}
	case now.After(ends):
		return nil, &Error{Text: fmt.Sprintf("the ticket of %s in %s expired at %s; now it is %s", l.principal, l.cache, formatTime(ends), formatTime(now)),
			Hint: "kinit " + l.principal}
	}
	cl, err := client.NewFromCCache(cache, l.conf.Config)
	if err != nil {
		return nil, &Error{Text: fmt.Sprintf("read ticket cache %s: %v", l.cache, err), Hint: "kinit " + l.principal}
	}
	return cl, nil
}

func (l *Login) openKeytab() (*client.Client, error) {
	kt, err := loadKeytab(l.keytab)
	if err != nil {
		return nil, l.unreadable(err)
	}
	name, realm, _ := strings.Cut(l.principal, "@")
	var others []string
	found := false
	for _, e := range kt.Entries {
		other := principalName(e.Principal.Components, e.Principal.Realm)
		found = found || other == l.principal
		if len(others) == 0 || others[len(others)-1] != other {
			others = append(others, other)
		}
	}
	if !found {
		return nil, &Error{Text: fmt.Sprintf("keytab %s has no key of %s, only of: %s", l.keytab, l.principal, strings.Join(others, ", ")),
			Hint: "name one of these principals, or another keytab"}
	}
	// Active Directory ignores the FAST negotiation, which gokrb5 treats as an error.
	return client.NewWithKeytab(name, realm, kt, l.conf.Config, client.DisablePAFXFAST(true)), nil
}

func (l *Login) unreadable(err error) *Error {
	return &Error{Text: fmt.Sprintf("read keytab %s: %v", l.keytab, err), Hint: "klist -k -t " + l.keytab + " shows what is in it"}
}

// Ticket returns a ticket for a service such as nn/nn1.example.com, from the realm of its host. It returns an *Error or the
// error of ctx.
func (l *Login) Ticket(ctx context.Context, service string) (*Ticket, error) {
	type answer struct {
		ticket *Ticket
		err    error
	}
	done := make(chan answer, 1) // gokrb5 has no contexts, but waits at most 5 s for each KDC
	go func() {
		t, err := l.ticket(service)
		done <- answer{t, err}
	}()
	select {
	case a := <-done:
		return a.ticket, a.err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// ticket tries the current login and then a new one, because gokrb5 keeps trying to renew a ticket that is no longer
// renewable.
func (l *Login) ticket(service string) (*Ticket, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var last error
	for fresh := range 2 {
		if fresh == 1 || l.client == nil {
			if l.client != nil {
				l.client.Destroy()
			}
			var err error
			if l.client, err = l.open(); err != nil {
				l.client = nil
				return nil, err
			}
		}
		t, key, err := l.serviceTicket(service)
		if err == nil {
			return &Ticket{Ticket: t, Key: key, Client: l.client.Credentials.CName(), Realm: l.client.Credentials.Domain()}, nil
		}
		if last = l.failure(service, err); last.(*Error).Temporary {
			break
		}
	}
	return nil, last
}

// serviceTicket asks the realm of the service's host. If krb5.conf names none, it asks the user's realm and then the default
// realm, where Java's clients look.
func (l *Login) serviceTicket(service string) (messages.Ticket, types.EncryptionKey, error) {
	t, key, err := l.client.GetServiceTicket(service)
	_, host, _ := strings.Cut(service, "/")
	unknown := err != nil && strings.Contains(err.Error(), "KDC_ERR_S_PRINCIPAL_UNKNOWN")
	if !unknown || l.conf.ResolveRealm(host) != "" || l.DefaultRealm() == "" || l.DefaultRealm() == l.realm() {
		return t, key, err
	}
	l.conf.DomainRealm[host] = l.DefaultRealm()
	if t, key, err = l.client.GetServiceTicket(service); err != nil {
		delete(l.conf.DomainRealm, host)
	}
	return t, key, err
}

// String names the principal and its source, for logs.
func (l *Login) String() string { return l.principal + " by " + l.source() }
