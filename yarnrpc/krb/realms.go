package krb

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/jcmturner/gokrb5/v8/iana/errorcode"
	"github.com/jcmturner/gokrb5/v8/iana/flags"
	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/types"
)

// maxHops limits the realms on the way to a service.
const maxHops = 10

// serviceTicket looks for a service in the realms that its host may be in. It returns the error of the first realm, unless
// the default realm has more to say than that it does not know the service.
func (l *Login) serviceTicket(ctx context.Context, service string) (*Ticket, error) {
	var first error
	var tried []string
	for realm := range l.realmsOf(ctx, hostOf(service)) {
		if realm == "" || slices.Contains(tried, realm) {
			continue
		}
		tried = append(tried, realm)
		t, err := l.ticketIn(ctx, realm, types.NewPrincipalName(nametype.KRB_NT_SRV_HST, service))
		isGuess := first != nil && realm != l.conf.defaultRealm()
		if err == nil || !isGuess && !isRefusal(err, errorcode.KDC_ERR_S_PRINCIPAL_UNKNOWN) {
			return t, err
		}
		if first == nil {
			first = err
		}
	}
	return nil, first
}

func hostOf(service string) string {
	_, host, _ := strings.Cut(service, "/")
	return host
}

// realmsOf yields the realm that krb5.conf gives to a host. Without one it yields the user's realm, the default realm,
// where Java looks, and the guesses of MIT Kerberos.
func (l *Login) realmsOf(ctx context.Context, host string) iter.Seq[string] {
	return func(yield func(string) bool) {
		if realm := l.conf.mappedRealm(host); realm != "" {
			yield(realm)
			return
		}
		host, _, _ = strings.Cut(host, ":")
		_, domain, _ := strings.Cut(host, ".")
		if yield(l.realm) && yield(l.conf.defaultRealm()) && yield(l.conf.realmInDNS(ctx, host)) {
			yield(strings.ToUpper(domain))
		}
	}
}

// ticketIn asks a realm for a service, and follows its referrals (RFC 6806).
func (l *Login) ticketIn(ctx context.Context, realm string, service types.PrincipalName) (*Ticket, error) {
	tgt, err := l.tgtOf(ctx, realm)
	if err != nil {
		return nil, err
	}
	t, err := l.followReferrals(ctx, tgt, service)
	if err == nil || isUnreachable(err) {
		return t, err
	}
	// Some KDCs refuse the option for referrals, or answer it with another name of the service.
	if t, plainErr := l.askTGS(ctx, tgt, service); plainErr == nil && sameName(t.Ticket.SName, service) {
		return t, nil
	}
	return nil, err
}

func (l *Login) followReferrals(ctx context.Context, tgt *Ticket, service types.PrincipalName) (*Ticket, error) {
	for range maxHops {
		t, err := l.askTGS(ctx, tgt, service, flags.Canonicalize)
		if err != nil || sameName(t.Ticket.SName, service) {
			return t, err
		}
		tgt = t
	}
	return nil, fmt.Errorf("the KDCs refer to each other for %s, last to %s", service.PrincipalNameString(), tgt.grants())
}

// noTrust means that a realm has no TGT for the next realm on the way to a service.
type noTrust struct {
	from, to string
	error
}

func (n *noTrust) Unwrap() error { return n.error }

// tgtOf returns a TGT of a realm. It asks each realm on the way for the farthest one that trusts it.
func (l *Login) tgtOf(ctx context.Context, realm string) (*Ticket, error) {
	if t := l.tgts[realm]; realm == l.realm || t.valid() {
		return t, nil
	}
	path := append(l.conf.trustPath(l.realm, realm), realm)
	tgt := l.tgts[l.realm]
	for range maxHops {
		var next *Ticket
		var err error
		for _, target := range slices.Backward(path) {
			if next, err = l.askTGS(ctx, tgt, tgtName(target)); err == nil || isUnreachable(err) {
				break
			}
		}
		if isRefusal(err, errorcode.KDC_ERR_S_PRINCIPAL_UNKNOWN) {
			return nil, &noTrust{from: tgt.grants(), to: realm, error: err}
		}
		if err != nil {
			return nil, err
		}
		if tgt = next; strings.EqualFold(tgt.grants(), realm) {
			l.tgts[realm] = tgt
			return tgt, nil
		}
		path = path[slices.Index(path, tgt.grants())+1:] // all of it, if the KDC has chosen another way
	}
	return nil, fmt.Errorf("the KDCs refer to each other on the way to realm %s, last to %s", realm, tgt.grants())
}
