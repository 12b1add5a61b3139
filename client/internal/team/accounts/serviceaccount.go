package accounts

import (
	"crypto/subtle"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/go-ldap/ldap/v3"
)

// servicePauses precede the further tries of a password that the directory has refused. The list ends, because a directory
// may count failures without a limit of time, and then locks the account.
var servicePauses = []time.Duration{2 * time.Minute, time.Hour}

// serviceAccount remembers the refused logins of bindDN.
type serviceAccount struct {
	now func() time.Time

	// mu is held during a login, so that many requests at once cause only one refusal.
	mu sync.Mutex
	// accepted is the password of the last login that has succeeded.
	accepted string
	// file is the state of bindPasswordFile that refusals counts for.
	file     passwordFile
	refusals int
	refused  time.Time
	cause    error
}

type passwordFile struct {
	password string
	changed  int64
}

// bindService logs in as bindDN. After a refusal it waits for a pause, or for a change of the password's file.
func (d *Directory) bindService(conn *ldap.Conn) error {
	s := &d.service
	s.mu.Lock()
	defer s.mu.Unlock()
	info, err := os.Stat(d.BindPasswordFile)
	if err != nil {
		return err
	}
	password, err := d.bindPassword()
	if err != nil {
		return err
	}
	file := passwordFile{password, info.ModTime().UnixNano()}
	if file != s.file {
		s.file, s.refusals = file, 0
	}
	if s.mayTry() {
		err = conn.Bind(d.BindDN, password)
		if err == nil {
			s.accepted, s.refusals = password, 0
		}
		if !isRefusedBind(err) {
			return err
		}
		s.refusals++
		s.refused, s.cause = s.now(), err
	}
	return fmt.Errorf("%w; weft holds back further tries, which would lock the account. Correct or touch %s", s.cause, d.BindPasswordFile)
}

func (s *serviceAccount) mayTry() bool {
	return s.refusals == 0 || s.refusals <= len(servicePauses) && s.now().Sub(s.refused) >= servicePauses[s.refusals-1]
}

// isServiceAccount reports whether a name in the directory means the account bindDN.
func (d *Directory) isServiceAccount(dn string) bool {
	user, userErr := ldap.ParseDN(dn)
	service, serviceErr := ldap.ParseDN(d.BindDN)
	return userErr == nil && serviceErr == nil && user.EqualFold(service)
}

// comparePassword checks a person's login as bindDN without the directory. So wrong tries on the page cannot lock that account.
func (d *Directory) comparePassword(typed string) error {
	d.service.mu.Lock()
	defer d.service.mu.Unlock()
	if subtle.ConstantTimeCompare([]byte(typed), []byte(d.service.accepted)) != 1 {
		return refusal("the password of %q is wrong", d.BindDN)
	}
	return nil
}
