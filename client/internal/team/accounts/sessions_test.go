package accounts

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team"
)

const password = "correct horse"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newSessions has the operator ada, and a false clock.
func newSessions(t *testing.T, directory *Directory) (*Sessions, *time.Time) {
	file := File{team.Folder{Jobs: t.TempDir()}}
	must(t, file.Add("ada", Operator, password))
	now := time.Now()
	return NewSessions(file, directory, func() time.Time { return now }), &now
}

func TestSessionEnds(t *testing.T) {
	for name, end := range map[string]func(s *Sessions, now *time.Time, secret string){
		"after its time":      func(_ *Sessions, now *time.Time, _ string) { *now = now.Add(SessionLife) },
		"with a logout":       func(s *Sessions, _ *time.Time, secret string) { s.Logout(secret) },
		"with a new password": func(s *Sessions, _ *time.Time, _ string) { must(t, s.file.SetPassword("ada", password)) },
		"with its account, also if the name comes back": func(s *Sessions, _ *time.Time, _ string) {
			must(t, errors.Join(s.file.Remove("ada"), s.file.Add("ada", Editor, password)))
		},
	} {
		s, now := newSessions(t, nil)
		secret, _, err := s.Login(t.Context(), " Ada ", password, "here")
		must(t, errors.Join(err, s.file.SetRole("ada", Viewer)))
		if user, err := s.UserOf(secret); user != (User{"ada", Viewer}) {
			t.Fatalf("the session has %v: %v", user, err)
		}
		end(s, now, secret)
		if _, err := s.UserOf(secret); !errors.Is(err, ErrDenied) {
			t.Errorf("a session does not end %s: %v", name, err)
		}
	}
}

func TestFailuresAreSlowedDown(t *testing.T) {
	s, now := newSessions(t, nil)
	waits := func(name, password, address string) bool {
		_, _, err := s.Login(t.Context(), name, password, address)
		_, isWait := errors.AsType[*WaitError](err)
		return isWait
	}
	for i := range freeFailuresOfName {
		waits("ada", "wrong", fmt.Sprint("address", i))
	}
	if !waits("ADA", password, "another") {
		t.Error("a name can be tried from one address after the other")
	}
	for i := range freeFailuresOfAddress {
		waits(fmt.Sprint("name", i), "", "busy")
	}
	if !waits("new", "", "busy") {
		t.Error("an address can try one name after the other")
	}
	*now = now.Add(firstPause)
	_, _, err := s.Login(t.Context(), "ada", password, "another")
	must(t, err)
}

func TestFileHasNoSecret(t *testing.T) {
	s, _ := newSessions(t, nil)
	token, err := s.file.AddToken("airflow", Viewer)
	must(t, err)
	text, err := os.ReadFile(s.file.path())
	must(t, err)
	if strings.Contains(string(text), token) || strings.Contains(string(text), password) {
		t.Errorf("the file has a secret: %s", text)
	}
	if user, err := s.file.UserOfToken(token); user != (User{"token:airflow", Viewer}) {
		t.Errorf("the token belongs to %v: %v", user, err)
	}
	must(t, s.file.Remove("token:airflow"))
	for _, wrong := range []string{token, ""} {
		if _, err := s.file.UserOfToken(wrong); !errors.Is(err, ErrDenied) {
			t.Errorf("the token %q: %v", wrong, err)
		}
	}
}

func TestGuessesOfTheOldPasswordAreSlowedDown(t *testing.T) {
	const next = "another long one"
	s, now := newSessions(t, nil)
	secret, _, err := s.Login(t.Context(), "ada", password, "here")
	must(t, err)
	for range freeFailuresOfName {
		if _, err := s.ChangePassword(t.Context(), secret, "wrong", next, "here"); !errors.Is(err, ErrDenied) {
			t.Fatalf("a wrong password: %v", err)
		}
	}
	_, err = s.ChangePassword(t.Context(), secret, password, next, "here")
	if _, isWait := errors.AsType[*WaitError](err); !isWait {
		t.Fatalf("the next try: %v", err)
	}
	*now = now.Add(firstPause)
	renewed, err := s.ChangePassword(t.Context(), secret, password, next, "here")
	must(t, err)
	if _, err := s.UserOf(secret); !errors.Is(err, ErrDenied) {
		t.Errorf("the old session: %v", err)
	}
	if user, err := s.UserOf(renewed); user != (User{"ada", Operator}) {
		t.Errorf("the new session has %v: %v", user, err)
	}
}
