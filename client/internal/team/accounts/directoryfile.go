package accounts

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"
)

// directorySettings is the content of the file of --ldap.
//
// Without BindDN the search is anonymous. UserFilter must match exactly one entry, and should leave out locked accounts.
// GroupFilter takes {dn} and {user}. Its default finds only the direct members of a group.
type directorySettings struct {
	URL              string            `json:"url"`
	CAFile           string            `json:"caFile"`
	BindDN           string            `json:"bindDN"`
	BindPasswordFile string            `json:"bindPasswordFile"`
	UserBase         string            `json:"userBase"`
	UserFilter       string            `json:"userFilter"`
	GroupFilter      string            `json:"groupFilter"`
	Groups           map[Role][]string `json:"groups"`
	PasswordPage     string            `json:"passwordPage"`
}

// LoadDirectory reads the settings of an LDAP directory. It connects to nothing.
func LoadDirectory(file string) (*Directory, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	d := &Directory{service: serviceAccount{now: time.Now}, directorySettings: directorySettings{
		UserFilter:  "(uid={user})",
		GroupFilter: "(|(member={dn})(uniqueMember={dn})(memberUid={user}))",
	}}
	decoder := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(text, []byte("\ufeff"))))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&d.directorySettings); err != nil {
		return nil, err
	}
	if err := d.check(); err != nil {
		return nil, err
	}
	if _, err := d.bindPassword(); err != nil {
		return nil, err
	}
	d.tls, err = d.tlsConfig()
	return d, err
}

func (s *directorySettings) check() error {
	switch {
	case s.UserBase == "":
		return errors.New("userBase is missing")
	case (s.BindDN == "") != (s.BindPasswordFile == ""):
		return errors.New("bindDN and bindPasswordFile need each other")
	case len(s.Groups) == 0:
		return errors.New(`groups is missing: name those of each role, as in {"viewer": ["cn=staff,dc=example,dc=com"]}`)
	case s.PasswordPage != "" && !strings.HasPrefix(s.PasswordPage, "https://"):
		return errors.New("passwordPage must begin with https://")
	case !strings.Contains(s.UserFilter, "{user}"):
		return errors.New("userFilter lacks {user}")
	case fillFilter(s.GroupFilter, "a", "b") == s.GroupFilter:
		return errors.New("groupFilter lacks {dn} or {user}, so everybody would be in each group")
	}
	for _, filter := range []string{s.UserFilter, s.GroupFilter} {
		if _, err := ldap.CompileFilter(fillFilter(filter, "a", "b")); err != nil {
			return fmt.Errorf("the filter %s: %w", filter, err)
		}
	}
	var err error
	for role := range s.Groups {
		err = cmp.Or(err, role.Check())
	}
	return err
}

// bindPassword reads its file each time, so that a new password needs no restart.
func (s *directorySettings) bindPassword() (string, error) {
	if s.BindPasswordFile == "" {
		return "", nil
	}
	text, err := os.ReadFile(s.BindPasswordFile)
	return strings.TrimRight(string(text), "\r\n"), err
}

func (s *directorySettings) tlsConfig() (*tls.Config, error) {
	address, err := url.Parse(s.URL)
	if err != nil || address.Hostname() == "" || address.User != nil || address.Scheme != "ldap" && address.Scheme != "ldaps" {
		return nil, errors.New("url must be ldaps://HOST, or ldap://HOST for StartTLS")
	}
	config := &tls.Config{ServerName: address.Hostname(), MinVersion: tls.VersionTLS12}
	if s.CAFile == "" {
		return config, nil
	}
	authorities, err := os.ReadFile(s.CAFile)
	if err != nil {
		return nil, err
	}
	config.RootCAs = x509.NewCertPool()
	if !config.RootCAs.AppendCertsFromPEM(authorities) {
		return nil, fmt.Errorf("%s has no certificate in PEM", s.CAFile)
	}
	return config, nil
}
