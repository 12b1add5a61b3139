package naming

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// This file takes apart the URLs with which users name databases, tables and files.

// URL is scheme://user@host/path, without percent-decoding of Host and Path.
type URL struct {
	// Scheme is in lower case.
	Scheme, User, Host string
	// Path is empty, or begins with a slash.
	Path string
}

// ParseURL reads a URL, and appends more to its path. The characters ? and # have no special meaning.
func ParseURL(text, more string) (u URL, err error) {
	scheme, rest, ok := strings.Cut(text, "://")
	if !ok {
		return u, errors.New("the URL needs :// after its scheme")
	}
	u.Scheme, u.Host = strings.ToLower(scheme), rest
	if i := strings.IndexByte(rest, '/'); i >= 0 {
		u.Host, u.Path = rest[:i], rest[i:]
	}
	if i := strings.LastIndexByte(u.Host, '@'); i >= 0 {
		if u.User, err = url.PathUnescape(u.Host[:i]); err != nil {
			return u, errors.New("the user name is not percent-encoded")
		}
		u.Host = u.Host[i+1:]
	}
	u.Path = JoinPath(u.Path, more)
	return u, nil
}

// JoinPath appends more to a path, unless it is empty.
func JoinPath(path, more string) string {
	if more == "" {
		return path
	}
	return strings.TrimSuffix(path, "/") + "/" + more
}

// NamesInPath returns the percent-decoded parts of a path. A slash at the end adds none.
func NamesInPath(path string) (names []string, err error) {
	if path = strings.TrimSuffix(strings.TrimPrefix(path, "/"), "/"); path == "" {
		return nil, nil
	}
	for part := range strings.SplitSeq(path, "/") {
		name, err := url.PathUnescape(part)
		if err != nil {
			return nil, fmt.Errorf("%q is not percent-encoded: write %%25 for a percent sign", part)
		}
		if name == "" {
			return nil, errors.New("the path has two slashes in a row")
		}
		names = append(names, name)
	}
	return names, nil
}

// InCatalogue reads scheme://database/table of a system that the site's files can name. If the first part has a port,
// it names the servers, and the database follows. All results may be empty.
func InCatalogue(text, more string) (servers, database, table string, err error) {
	u, err := ParseURL(text, more)
	if err != nil {
		return "", "", "", err
	}
	if u.User != "" || strings.Contains(u.Host+u.Path, "?") {
		return "", "", "", errors.New("the URL takes no user and no parameters")
	}
	if strings.Contains(u.Host, ":") {
		servers = u.Host
	} else if u.Host != "" {
		u.Path = "/" + u.Host + u.Path
	}
	names, err := NamesInPath(u.Path)
	if err != nil {
		return "", "", "", err
	}
	if len(names) > 2 {
		return "", "", "", errors.New("the URL has more than a database and a table; a server needs its port")
	}
	names = append(names, "", "")
	return servers, names[0], names[1], nil
}
