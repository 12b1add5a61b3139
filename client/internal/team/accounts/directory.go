package accounts

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Directory is an LDAP server whose groups give the roles. Each connection has TLS.
type Directory struct {
	directorySettings
	tls     *tls.Config
	service serviceAccount
}

// RefusalError is ErrDenied with the reason of the directory. That is for the logs, and not for the one who logs in.
// It names a user only if the directory knows that name, because people also type passwords into that field.
type RefusalError struct {
	Reason string
}

// Error implements error.
func (e *RefusalError) Error() string { return "LDAP has refused a user: " + e.Reason }

// Unwrap returns ErrDenied.
func (e *RefusalError) Unwrap() error { return ErrDenied }

func refusal(format string, args ...any) error { return &RefusalError{fmt.Sprintf(format, args...)} }

const directoryTimeout = 10 * time.Second

// Check logs in as the server does, and looks for the users and each group.
func (d *Directory) Check() error {
	return d.with(func(conn *ldap.Conn) error {
		for _, dn := range slices.Concat([]string{d.UserBase}, d.Groups[Viewer], d.Groups[Operator], d.Groups[Editor]) {
			if _, err := search(conn, dn, ldap.ScopeBaseObject, "(objectClass=*)"); err != nil {
				return fmt.Errorf("look for %s: %w", dn, err)
			}
		}
		return nil
	})
}

// login returns the name of a known user also with ErrDenied.
func (d *Directory) login(name, password string) (user User, _ error) {
	err := d.with(func(conn *ldap.Conn) error {
		dn, role, err := d.find(conn, name)
		if dn != "" {
			user = User{name, role}
		}
		if err != nil {
			return err
		}
		if d.isServiceAccount(dn) {
			return d.comparePassword(password)
		}
		err = conn.Bind(dn, password)
		if isRefusedBind(err) {
			return refusal("the password of %q is wrong, or its account is locked or expired: %q", dn, err)
		}
		return err
	})
	return user, err
}

func isRefusedBind(err error) bool {
	return ldap.IsErrorAnyOf(err, ldap.LDAPResultInvalidCredentials, ldap.LDAPResultUnwillingToPerform, ldap.LDAPResultConstraintViolation)
}

func (d *Directory) roleOf(name string) (role Role, _ error) {
	err := d.with(func(conn *ldap.Conn) (err error) {
		_, role, err = d.find(conn, name)
		return err
	})
	return role, err
}

// find returns the entry of a user, and the highest role of its groups.
func (d *Directory) find(conn *ldap.Conn, name string) (dn string, _ Role, _ error) {
	users, err := search(conn, d.UserBase, ldap.ScopeWholeSubtree, fillFilter(d.UserFilter, name, ""), d.nameAttributes()...)
	if err != nil {
		return "", "", err
	}
	if len(users) == 0 {
		return "", "", refusal("no entry below %s matches the userFilter %s", d.UserBase, d.UserFilter)
	}
	if len(users) > 1 {
		return "", "", refusal("%d entries match the name, such as %q and %q; narrow userBase or userFilter",
			len(users), users[0].DN, users[1].DN)
	}
	stored := storedName(users[0], name)
	if stored == "" && checkName(name) != nil { // a directory may ignore accents, and each spelling would get its own free tries
		return "", "", refusal("the entry %q spells the name in another way, or does not show it", users[0].DN)
	}
	dn = users[0].DN
	isMember := "(|" + fillFilter(d.GroupFilter, name, dn) + fillFilter(d.GroupFilter, cmp.Or(stored, name), dn) + ")" // memberUid minds the case
	for _, role := range slices.Backward(roles) {
		for _, group := range d.Groups[role] {
			found, err := search(conn, group, ldap.ScopeBaseObject, isMember)
			if err != nil && !ldap.IsErrorWithCode(err, ldap.LDAPResultNoSuchObject) {
				return dn, "", err
			}
			if len(found) > 0 {
				return dn, role, nil
			}
		}
	}
	return dn, "", refusal("no group of a role matches the groupFilter %s for %q; "+
		"a group does not list the members of its nested groups, nor those whose primary group it is", d.GroupFilter, dn)
}

var nameAttribute = lazyregexp.New(`\(([\w-]+)=\{user\}\)`)

// nameAttributes returns the attributes that userFilter compares with the name of a user.
func (d *Directory) nameAttributes() (attributes []string) {
	for _, match := range nameAttribute().FindAllStringSubmatch(d.UserFilter, -1) {
		attributes = append(attributes, match[1])
	}
	return attributes
}

// storedName returns a login name as the entry of its user spells it; "" if the entry does not show it.
func storedName(user *ldap.Entry, name string) string {
	for _, attribute := range user.Attributes {
		for _, value := range attribute.Values {
			if loginName(value) == name {
				return value
			}
		}
	}
	return ""
}

// with calls use with a new connection that is logged in as bindDN.
func (d *Directory) with(use func(*ldap.Conn) error) error {
	conn, err := ldap.DialURL(d.URL, ldap.DialWithDialer(&net.Dialer{Timeout: directoryTimeout}), ldap.DialWithTLSConfig(d.tls))
	if err != nil {
		return fmt.Errorf("connect to %s: %w", d.URL, err)
	}
	defer conn.Close()
	conn.SetTimeout(directoryTimeout)
	if _, hasTLS := conn.TLSConnectionState(); !hasTLS {
		if err := conn.StartTLS(d.tls); err != nil {
			return fmt.Errorf("start TLS with %s: %w", d.URL, err)
		}
	}
	if d.BindDN != "" {
		if err := d.bindService(conn); err != nil {
			return fmt.Errorf("log in to %s as %s: %w", d.URL, d.BindDN, err)
		}
	}
	return use(conn)
}

func search(conn *ldap.Conn, base string, scope int, filter string, attributes ...string) ([]*ldap.Entry, error) {
	const noAttributes = "1.1" // RFC 4511, section 4.5.1.8
	if len(attributes) == 0 {
		attributes = []string{noAttributes}
	}
	result, err := conn.Search(&ldap.SearchRequest{BaseDN: base, Scope: scope, Filter: filter, Attributes: attributes})
	if err != nil {
		return nil, err
	}
	return result.Entries, nil
}

func fillFilter(filter, name, dn string) string {
	return strings.NewReplacer("{user}", ldap.EscapeFilter(name), "{dn}", ldap.EscapeFilter(dn)).Replace(filter)
}
