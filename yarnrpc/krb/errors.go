package krb

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
)

// Error is a login failure: missing, expired or wrong credentials, or a KDC that does not answer.
type Error struct {
	Text string // what failed, where and why
	Hint string // the command or setting that repairs it
	// Temporary is true if the KDC did not answer. Retries do not help with other failures.
	Temporary bool
}

// Error returns the text without the hint.
func (e *Error) Error() string { return e.Text }

// formatTime formats a time for messages.
func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

// failure converts an error of gokrb5 to a cause and a hint. It matches the name of the error code, because gokrb5 keeps
// only the text of a KDC's answer.
func (l *Login) failure(service string, err error) *Error {
	text := err.Error()
	is := func(code string) bool { return strings.Contains(text, code) }
	e := &Error{}
	var cause string
	switch {
	case is("KRB_AP_ERR_SKEW"), is("clock skew"):
		cause = "the clocks differ too much: here it is " + formatTime(time.Now()) + l.kdcClock()
		e.Hint = "set the clock of this machine, for instance with chronyc makestep"
	case is("KDC_ERR_C_PRINCIPAL_UNKNOWN"):
		cause = "the KDC does not know this principal"
		e.Hint = "check the name and the realm; klist shows both"
		if l.keytab != "" {
			e.Hint = "klist -k -t " + l.keytab + " shows which principals the keytab is for"
		}
	case is("KDC_ERR_S_PRINCIPAL_UNKNOWN"):
		cause = fmt.Sprintf("the KDC does not know the service %s", service)
		e.Hint = "check the principal in Hadoop's site files and the host name of the server: kvno " + service
	case is("KDC_ERR_PREAUTH_FAILED"), is("KDC_ERR_KEY_EXPIRED"), is("keytab incorrect"):
		cause = "the KDC refuses the key: it was replaced, or it has expired"
		e.Hint = "ask for a new keytab; kinit -k -t " + l.keytab + " " + l.principal + " tests it"
	case is("KDC_ERR_CLIENT_REVOKED"):
		cause = "the KDC has locked this principal"
		e.Hint = "ask the administrator of " + l.realm() + " to unlock it"
	case is("KDC_ERR_ETYPE_NOSUPP"), is("matching key not found in keytab"):
		allowed := l.conf.LibDefaults.DefaultTktEnctypes
		if is("TGS Exchange") {
			allowed = l.conf.LibDefaults.DefaultTGSEnctypes
		}
		cause = fmt.Sprintf("no encryption type suits both sides: %s allows %s", l.conf.path, strings.Join(allowed, ", "))
		e.Hint = "allow one that klist -e shows in permitted_enctypes and default_tgs_enctypes of " + l.conf.path
		if l.keytab != "" {
			cause += "; the keytab has keys of type " + strings.Join(l.keyTypes(), ", ")
			e.Hint = "allow a type of the keytab in default_tkt_enctypes of " + l.conf.path + ", or ask for a keytab with a type that the KDC supports; klist -k -e " + l.keytab + " shows its types"
		}
	case is("KRB_AP_ERR_TKT_EXPIRED"), is("no valid existing session"):
		cause = "the ticket has expired; now it is " + formatTime(time.Now())
		e.Hint = "kinit " + l.principal
	case is("no KDC"), is("not have any defined KDCs"):
		cause = "no KDC is known for realm " + l.realm()
		e.Hint = "add the realm to " + l.conf.path + ", or name another file with KRB5_CONFIG"
	case is("Networking_Error"), is("communicat"), is("error sending to a KDC"):
		cause = "no KDC of realm " + l.realm() + " answers: " + strings.Join(l.kdcs(), ", ")
		e.Hint = "check that the addresses in " + l.conf.path + " are right and can be reached"
		e.Temporary = true
	default:
		cause = text
		e.Hint = "KRB5_TRACE=/dev/stderr kinit shows more"
	}
	e.Text = fmt.Sprintf("Kerberos login of %s by %s (%s): %s", l.principal, l.source(), l.conf.path, cause)
	return e
}

// keyTypes are the encryption types of the principal's keys in the keytab.
func (l *Login) keyTypes() []string {
	kt, err := loadKeytab(l.keytab)
	if err != nil {
		return nil // another error says so
	}
	names := make(map[int32]string) // several names mean one type: the longest is that of krb5.conf
	for name, id := range etypeID.ETypesByName {
		if old := names[id]; len(name) > len(old) || len(name) == len(old) && name < old {
			names[id] = name
		}
	}
	var types []string
	for _, e := range kt.Entries {
		if principalName(e.Principal.Components, e.Principal.Realm) == l.principal {
			types = append(types, names[e.Key.KeyType])
		}
	}
	slices.Sort(types)
	return slices.Compact(types)
}
