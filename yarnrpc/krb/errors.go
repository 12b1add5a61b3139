package krb

import (
	"errors"
	"fmt"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/errorcode"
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

func isUnreachable(err error) bool { return errors.As(err, new(*unreachable)) }

// failure converts the error of an exchange to an *Error. service is empty for the login itself.
func (l *Login) failure(service string, err error) error {
	if err == nil || errors.As(err, new(*Error)) {
		return err
	}
	e := &Error{}
	var cause string
	var down *unreachable
	switch {
	case !errors.As(err, &down):
		cause, e.Hint = l.explain(service, err)
	case len(down.addresses) == 0:
		cause, e.Hint = down.Error(), "add the realm with its kdc to [realms] of "+l.conf.path+", or name another file with KRB5_CONFIG"
		e.Temporary = down.dnsFailed()
	default:
		cause, e.Hint = down.Error(), "check that the addresses in "+l.conf.path+" or in DNS are right and can be reached"
		e.Temporary = true
	}
	e.Text = fmt.Sprintf("Kerberos login of %s (%s): %s", l, l.conf.path, cause)
	return e
}

// explain returns the cause and the hint for an answer of a KDC.
func (l *Login) explain(service string, err error) (cause, hint string) {
	r := &refusal{}
	refused := errors.As(err, &r)
	var trust *noTrust
	wrongKey := r.ErrorCode == errorcode.KDC_ERR_PREAUTH_FAILED || r.ErrorCode == errorcode.KDC_ERR_KEY_EXPIRED || errors.Is(err, errWrongKey) && service == ""
	switch code := r.ErrorCode; {
	case code == errorcode.KRB_AP_ERR_SKEW, refused && time.Since(r.STime).Abs() > l.conf.duration("clockskew", 5*time.Minute):
		return fmt.Sprintf("the clocks differ too much: here it is %s, at the KDC %s %s", formatTime(time.Now()), r.kdc, formatTime(r.STime)),
			"set the clock of this machine, for instance with chronyc makestep"
	case code == errorcode.KDC_ERR_C_PRINCIPAL_UNKNOWN && l.keytab != "":
		return "the KDC does not know this principal", "klist -k -t " + l.keytab + " shows which principals the keytab is for"
	case code == errorcode.KDC_ERR_C_PRINCIPAL_UNKNOWN:
		return "the KDC does not know this principal", "check the name and the realm; klist shows both"
	case errors.As(err, &trust):
		return fmt.Sprintf("the service %s is in realm %s, and the KDC of %s has no ticket for that realm", service, trust.to, trust.from),
			"check the realm of the host in [domain_realm] of " + l.conf.path + ", and name the realms between the two in [capaths]"
	case code == errorcode.KDC_ERR_S_PRINCIPAL_UNKNOWN && service != "":
		return "the KDC does not know the service " + service,
			"check the principal in Hadoop's site files and the host name of the server: kvno " + service
	case wrongKey && l.password != nil:
		return "the KDC refuses the password: it is wrong, or it has expired", "kinit " + l.Principal() + " tests it"
	case wrongKey:
		return "the KDC refuses the key: it was replaced, or it has expired",
			"ask for a new keytab; kinit -k -t " + l.keytab + " " + l.Principal() + " tests it"
	case code == errorcode.KDC_ERR_CLIENT_REVOKED:
		return "the KDC has locked this principal", "ask the administrator of " + l.realm + " to unlock it"
	case code == errorcode.KDC_ERR_ETYPE_NOSUPP, errors.Is(err, errNoKey):
		return l.explainTypes(service)
	case code == errorcode.KRB_AP_ERR_TKT_EXPIRED:
		return "the ticket has expired; now it is " + formatTime(time.Now()), "kinit " + l.Principal()
	case service != "":
		return err.Error(), "after kinit, KRB5_TRACE=/dev/stderr kvno " + service + " shows more"
	}
	return err.Error(), "KRB5_TRACE=/dev/stderr kinit shows more"
}

func (l *Login) explainTypes(service string) (cause, hint string) {
	cause = "no encryption type suits both sides: " + l.conf.path + " allows "
	if service != "" {
		return cause + enctypeNames(l.conf.enctypes(serviceTypes)), "allow a type of " + service + " in " + serviceTypes + " of " + l.conf.path
	}
	if l.password != nil {
		return cause + enctypeNames(l.conf.enctypes(loginTypes)), "allow a type of the account in " + loginTypes + " of " + l.conf.path
	}
	var own []int32
	if keys, err := l.readKeytab(); err == nil { // else the next login says why
		for _, e := range keys.Entries {
			own = append(own, e.Key.KeyType)
		}
	}
	return cause + enctypeNames(l.conf.enctypes(loginTypes)) + "; the keytab has keys of type " + enctypeNames(own),
		"allow a type of the keytab in " + loginTypes + " of " + l.conf.path + ", or ask for a keytab with a type that the KDC supports; klist -k -e " + l.keytab + " shows its types"
}
