package accounts

import (
	"cmp"
	"context"
)

// IsLocal reports whether a session belongs to a local account. The directory keeps the password of any other user.
func (s *Sessions) IsLocal(secret string) bool { return s.sessionOf(secret).salt != "" }

// sessionOf returns a copy of a session, or the zero value.
func (s *Sessions) sessionOf(secret string) session {
	s.mu.Lock()
	defer s.mu.Unlock()
	return *cmp.Or(s.byDigest[digestOf(secret)], new(session))
}

// ChangePassword gives the local account of a session a new password. That ends all its sessions, so it returns the secret of
// a new one. A wrong old password gives ErrDenied, and counts as a failed login.
func (s *Sessions) ChangePassword(ctx context.Context, secret, old, next, address string) (newSecret string, _ error) {
	current := s.sessionOf(secret)
	if current.salt == "" {
		return "", ErrDenied
	}
	if err := checkLength(next); err != nil {
		return "", err
	}
	done, err := s.admit(ctx, current.Name, address)
	if err != nil {
		return "", err
	}
	defer done()
	err = s.file.update(func(all map[string]account) error {
		a := all[current.Name]
		if a.Password == nil || a.Password.Salt != current.salt || len(old) > maxPasswordBytes || !a.Password.matches(old) {
			return ErrDenied
		}
		hash, err := hashPassword(next)
		all[current.Name] = account{Role: a.Role, Password: &hash}
		current.salt = hash.Salt
		return err
	})
	if err != nil {
		return "", err
	}
	s.Logout(secret)
	return s.begin(current, address), nil
}
