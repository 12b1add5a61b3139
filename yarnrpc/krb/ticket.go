package krb

import (
	"slices"
	"strings"
	"time"

	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// Ticket is a service ticket with its session key.
type Ticket struct {
	Ticket messages.Ticket     // for the service alone
	Key    types.EncryptionKey // secret
	Client types.PrincipalName // who it is for
	Realm  string              // of the client

	start, end, renewUntil time.Time
}

// valid reports whether there is a ticket that has not expired.
func (t *Ticket) valid() bool { return t != nil && time.Now().Before(t.end) }

// grants returns the realm whose tickets a TGT gives, or "" for another ticket.
func (t *Ticket) grants() string {
	if name := t.Ticket.SName.NameString; len(name) == 2 && name[0] == "krbtgt" {
		return name[1]
	}
	return ""
}

func sameName(a, b types.PrincipalName) bool {
	return slices.EqualFunc(a.NameString, b.NameString, strings.EqualFold)
}

func principalName(components []string, realm string) string {
	return strings.Join(components, "/") + "@" + realm
}
