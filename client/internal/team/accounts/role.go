// Package accounts says who may use the server of a team: local accounts, the users of an LDAP directory, and API tokens.
package accounts

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Role says what a user may do.
type Role string

// Each role may also do what those before it may.
const (
	// Viewer sees jobs, runs and counts, but no values of rows.
	Viewer Role = "viewer"
	// Operator starts, stops and resumes saved jobs.
	Operator Role = "operator"
	// Editor may do all that the account of the server may.
	Editor Role = "editor"
)

var roles = []Role{Viewer, Operator, Editor}

// Check returns an error for an unknown role.
func (r Role) Check() error {
	if !slices.Contains(roles, r) {
		return fmt.Errorf("the role %q is unknown: want viewer, operator or editor", r)
	}
	return nil
}

// Includes reports whether r may do what another role may. It is false if either is unknown.
func (r Role) Includes(other Role) bool {
	return other.Check() == nil && slices.Index(roles, r) >= slices.Index(roles, other)
}

// User is a person or a program that has logged in.
type User struct {
	// Name begins with "token:" for an API token.
	Name string `json:"name"`
	// Role is viewer, operator or editor.
	Role Role `json:"role"`
}

// validName matches the names of local accounts and tokens. It has no character that a directory would ignore.
var validName = lazyregexp.New(`^[a-z0-9\p{Han}][a-z0-9\p{Han}._@-]{0,63}$`)

func checkName(name string) error {
	if !validName().MatchString(name) {
		return fmt.Errorf("the name %.80q must have 1 to 64 lower-case letters, Chinese characters, digits or . _ @ -", name)
	}
	return nil
}

// validLoginName also matches the names that only a directory can have, such as "jürgen" and "john o'brien".
var validLoginName = lazyregexp.New(`^[\pL\pN][\pL\pM\pN ._@'-]{0,63}$`)

// loginName returns the one spelling under which a user is recorded and throttled. It is "" if nobody can have the name.
func loginName(typed string) string {
	name := strings.Join(strings.Fields(strings.ToLower(norm.NFKC.String(typed))), " ")
	if !validLoginName().MatchString(name) {
		return ""
	}
	return name
}
