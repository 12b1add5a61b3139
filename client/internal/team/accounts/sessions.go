package accounts

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"
)

// ErrDenied does not say whether the name, the password or the role was wrong.
var ErrDenied = errors.New("the login is not valid")

// WaitError refuses a login after too many failures.
type WaitError struct {
	Wait time.Duration
}

// Error implements error.
func (e *WaitError) Error() string {
	return fmt.Sprintf("too many logins have failed; wait %s", e.Wait)
}

const (
	// SessionLife is the time from a login to its end. The pages poll, so an idle time would never pass.
	SessionLife = 12 * time.Hour
	// directoryAnswerLife is how long a session trusts the last answer of the directory.
	directoryAnswerLife = 5 * time.Second
	maxSessionsOfUser   = 20
	// concurrentLogins limits the memory of the hashes, and the connections to the directory.
	concurrentLogins = 4
)

// Sessions keeps the logins of people in memory. It is safe for concurrent use.
type Sessions struct {
	file      File
	directory *Directory // may be nil
	now       func() time.Time
	checking  chan struct{} // has a value for each password that is being checked

	mu               sync.Mutex
	byDigest         map[string]*session
	names, addresses throttle
}

type session struct {
	User
	began time.Time
	// salt identifies the password of a local account. It is empty for a user of the directory.
	salt string
	// confirmed is when the directory has last given the role.
	confirmed time.Time
}

// NewSessions returns an empty set of sessions. directory may be nil.
func NewSessions(file File, directory *Directory, now func() time.Time) *Sessions {
	return &Sessions{file: file, directory: directory, now: now, checking: make(chan struct{}, concurrentLogins),
		byDigest:  map[string]*session{},
		names:     throttle{freeFailuresOfName, map[string]failures{}},
		addresses: throttle{freeFailuresOfAddress, map[string]failures{}}}
}

// Login returns the secret of a new session. With ErrDenied the user has a name only if that account exists, because people
// also type passwords into that field.
func (s *Sessions) Login(ctx context.Context, name, password, address string) (secret string, _ User, _ error) {
	name = loginName(name)
	done, err := s.admit(ctx, name, address)
	if err != nil {
		return "", User{}, err
	}
	defer done()
	found, err := s.checkPassword(name, password)
	if err != nil {
		return "", User{Name: found.Name}, err
	}
	return s.begin(found, address), found.User, nil
}

// admit waits until a password may be checked. The caller calls done after that.
func (s *Sessions) admit(ctx context.Context, name, address string) (done func(), _ error) {
	if wait := s.beginTry(name, address); wait > 0 {
		return nil, &WaitError{wait}
	}
	select {
	case s.checking <- struct{}{}:
		return func() { <-s.checking }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// beginTry counts a login as failed until it has succeeded. So many tries at once get no further than one after the other.
func (s *Sessions) beginTry(name, address string) (wait time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	wait = max(s.names.wait(name, now), s.addresses.wait(address, now))
	if wait == 0 {
		s.names.add(name, now)
		s.addresses.add(address, now)
	}
	return wait
}

// checkPassword asks the directory only for a name without a local account.
func (s *Sessions) checkPassword(name, password string) (found session, _ error) {
	if name == "" || password == "" || len(password) > maxPasswordBytes { // a directory takes an empty password for an anonymous login
		return found, ErrDenied
	}
	all, err := s.file.read()
	if err != nil {
		return found, err
	}
	local := all[name]
	hash := cmp.Or(local.Password, new(newHash())) // an unknown name takes as long as a known one
	switch isRight := hash.matches(password); {
	case isRight:
		return session{User: User{name, local.Role}, salt: hash.Salt}, nil
	case local.Password != nil:
		return session{User: User{Name: name}}, ErrDenied
	case s.directory == nil:
		return found, ErrDenied
	}
	found.User, err = s.directory.login(name, password)
	return found, err
}

func (s *Sessions) begin(next session, address string) (secret string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.names.byKey, next.Name)
	s.addresses.takeBack(address)
	next.began = s.now()
	next.confirmed = next.began
	maps.DeleteFunc(s.byDigest, func(_ string, old *session) bool { return next.began.Sub(old.began) >= SessionLife })
	oldest, count := "", 0
	for digest, old := range s.byDigest {
		if old.Name != next.Name {
			continue
		}
		count++
		if oldest == "" || old.began.Before(s.byDigest[oldest].began) {
			oldest = digest
		}
	}
	if count >= maxSessionsOfUser {
		delete(s.byDigest, oldest)
	}
	secret = rand.Text()
	s.byDigest[digestOf(secret)] = &next
	return secret
}

// UserOf returns the user of a session, with the role that the account has now. It returns ErrDenied after the end of either.
func (s *Sessions) UserOf(secret string) (User, error) {
	s.mu.Lock()
	stored := s.byDigest[digestOf(secret)]
	current := *cmp.Or(stored, new(session))
	s.mu.Unlock()
	if stored == nil {
		return User{}, ErrDenied
	}
	if err := s.confirm(&current); err != nil {
		if errors.Is(err, ErrDenied) {
			s.Logout(secret)
		}
		return User{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	*stored = current
	return current.User, nil
}

// confirm updates the role of a session.
func (s *Sessions) confirm(current *session) (err error) {
	now := s.now()
	switch {
	case now.Sub(current.began) >= SessionLife:
		return ErrDenied
	case current.salt != "":
		all, err := s.file.read()
		local := all[current.Name]
		if local.Password == nil || local.Password.Salt != current.salt {
			return cmp.Or(err, ErrDenied)
		}
		current.Role = local.Role
	case now.Sub(current.confirmed) >= directoryAnswerLife:
		current.Role, err = s.directory.roleOf(current.Name)
		current.confirmed = now
	}
	return err
}

// Logout ends a session.
func (s *Sessions) Logout(secret string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byDigest, digestOf(secret))
}
