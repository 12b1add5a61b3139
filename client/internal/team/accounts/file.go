package accounts

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/team"
)

// File has the local accounts and the API tokens. Each call reads it again, so a change holds at once.
type File struct {
	Folder team.Folder
}

// account has either a password or a token.
type account struct {
	Role     Role          `json:"role"`
	Password *passwordHash `json:"password,omitempty"`
	// Token is the SHA-256 of a random text, which nobody can guess.
	Token string `json:"token_sha256,omitempty"`
}

// TokenPrefix begins the name of an API token.
const TokenPrefix = "token:"

func (f File) path() string { return f.Folder.Path("accounts.json") }

func (f File) read() (map[string]account, error) { return team.Read[map[string]account](f.path()) }

func (f File) update(change func(map[string]account) error) error {
	if err := f.Folder.Create(); err != nil {
		return err
	}
	return team.Update(f.path(), func(all *map[string]account) error {
		if *all == nil {
			*all = map[string]account{}
		}
		return change(*all)
	})
}

// List returns all accounts and tokens in the order of their names.
func (f File) List() ([]User, error) {
	all, err := f.read()
	list := []User{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		list = append(list, User{name, all[name].Role})
	}
	return list, err
}

// Add adds the account of a person.
func (f File) Add(name string, role Role, password string) error {
	hash, err := hashPassword(password)
	if err := cmp.Or(checkName(name), role.Check(), err); err != nil {
		return err
	}
	return f.add(name, account{Role: role, Password: &hash})
}

// AddToken returns a new API token. Only its hash is stored.
func (f File) AddToken(name string, role Role) (token string, _ error) {
	if err := cmp.Or(checkName(name), role.Check()); err != nil {
		return "", err
	}
	token = "weft_" + rand.Text()
	return token, f.add(TokenPrefix+name, account{Role: role, Token: digestOf(token)})
}

func (f File) add(name string, a account) error {
	return f.update(func(all map[string]account) error {
		if _, exists := all[name]; exists {
			return fmt.Errorf("%s exists already", name)
		}
		all[name] = a
		return nil
	})
}

// SetPassword also ends the sessions of the account.
func (f File) SetPassword(name, password string) error {
	hash, err := hashPassword(password)
	if err != nil {
		return err
	}
	return f.update(func(all map[string]account) error {
		if all[name].Password == nil {
			return unknown(name)
		}
		all[name] = account{Role: all[name].Role, Password: &hash}
		return nil
	})
}

// SetRole changes the role of an account or a token.
func (f File) SetRole(name string, role Role) error {
	return f.update(func(all map[string]account) error {
		a, exists := all[name]
		if !exists {
			return unknown(name)
		}
		a.Role = role
		all[name] = a
		return role.Check()
	})
}

// Remove removes an account or a token.
func (f File) Remove(name string) error {
	return f.update(func(all map[string]account) error {
		if _, exists := all[name]; !exists {
			return unknown(name)
		}
		delete(all, name)
		return nil
	})
}

// UserOfToken returns ErrDenied for an unknown token.
func (f File) UserOfToken(token string) (User, error) {
	all, err := f.read()
	digest := digestOf(token)
	for name, a := range all {
		if a.Token == digest {
			return User{name, a.Role}, nil
		}
	}
	return User{}, cmp.Or(err, ErrDenied)
}

func unknown(name string) error { return fmt.Errorf("there is no account %.80q", name) }

func digestOf(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}
