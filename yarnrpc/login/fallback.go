package login

import (
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

// Keytab is a login that a Source uses if its process has no other credentials.
type Keytab struct {
	File string `json:"file"`
	// Principal defaults to the first one in File.
	Principal string `json:"principal,omitempty"`
	// Conf is the krb5.conf. KRB5_CONFIG overrides it.
	Conf string `json:"conf,omitempty"`
	// Origin says who names the keytab, and Hint what to do if it cannot be used. Both are for errors.
	Origin string `json:"origin"`
	Hint   string `json:"hint,omitempty"`
}

// Offer sets the keytabs to fall back on, unless there are some already. All must be of one principal.
func (s *Source) Offer(keytabs []Keytab) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.offered) == 0 {
		s.offered = keytabs
	}
}

// Taken returns the offered keytabs if the process has logged in with them.
func (s *Source) Taken() []Keytab {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.taken {
		return nil
	}
	return s.offered
}

// kerberos logs in with the keytab of the options or with a ticket, and else with the offered keytabs.
func (s *Source) kerberos() (*krb.Login, error) {
	first, err := krb.New(krb.Options{Env: s.opts.Env, Principal: s.opts.Principal, Keytab: s.opts.Keytab})
	if err == nil || s.opts.Principal != "" || s.opts.Keytab != "" || len(s.offered) == 0 {
		return first, err
	}
	for i, k := range s.offered {
		next, err := k.open(s.opts.Env)
		switch {
		case err != nil:
			return nil, k.explain(err)
		case i == 0:
			first = next
		case next.Principal() != first.Principal():
			return nil, &krb.Error{Hint: "give one that may use both with --principal and --keytab, or with kinit",
				Text: fmt.Sprintf("%s is of %s, and %s is of %s, but a run has one principal", s.offered[0].Origin, first.Principal(), k.Origin, next.Principal())}
		}
	}
	s.taken = true
	return first, nil
}

func (k Keytab) open(env func(string) (string, bool)) (l *krb.Login, err error) {
	if k.Principal == "" {
		if k.Principal, err = krb.PrincipalOf(k.File); err != nil {
			return nil, err
		}
	}
	return krb.New(krb.Options{Principal: k.Principal, Keytab: k.File, Env: func(name string) (string, bool) {
		value, ok := env(name)
		if name == "KRB5_CONFIG" && value == "" && k.Conf != "" {
			return k.Conf, true
		}
		return value, ok
	}})
}

func (k Keytab) explain(err error) error {
	problem := &krb.Error{Text: err.Error()}
	errors.As(err, &problem)
	return &krb.Error{Text: fmt.Sprintf("there is no valid Kerberos ticket, and %s cannot be used: %s", k.Origin, problem.Text),
		Hint: strings.Trim(problem.Hint+"; "+k.Hint, "; ")}
}
