package krb

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/crypto"
)

// fileCache begins the name of the file that kinit uses without a setting. The user's id follows.
var fileCache = "/tmp/krb5cc_"

// findCache reads the ticket cache of KRB5CCNAME, or else that of default_ccache_name. If the latter has no valid ticket, it
// tries the default file, because Java reads only that, and users of Hadoop fill it with kinit -c.
func (l *Login) findCache(env func(string) (string, bool)) error {
	named, _ := env("KRB5CCNAME")
	file := fileCache + strconv.Itoa(os.Getuid())
	l.cache = strings.TrimPrefix(expand(cmp.Or(named, l.conf.value("libdefaults", "default_ccache_name"), file)), "FILE:")
	err := l.readCache()
	if err == nil || named != "" || !isOwnFile(file) {
		return err
	}
	clear(l.tgts) // the file may be of another principal
	clear(l.tickets)
	if l.cache, l.realm = file, ""; l.readCache() == nil {
		return nil
	}
	return err
}

func isOwnFile(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && int(info.Sys().(*syscall.Stat_t).Uid) == os.Getuid()
}

// expand replaces the parameters in the name of a cache.
func expand(name string) string {
	if strings.Contains(name, "%{username}") {
		if u, err := user.Current(); err == nil {
			name = strings.ReplaceAll(name, "%{username}", u.Username)
		}
	}
	uid := strconv.Itoa(os.Getuid())
	return strings.NewReplacer("%{uid}", uid, "%{euid}", strconv.Itoa(os.Geteuid()), "%{USERID}", uid, "%{TEMP}", os.TempDir(), "%{null}", "").Replace(name)
}

// readCache takes the tickets of the cache. The first call takes its principal, too.
func (l *Login) readCache() error {
	cache, err := l.loadCache()
	var own *Error
	switch {
	case errors.As(err, &own):
		return err
	case errors.Is(err, fs.ErrNotExist):
		return &Error{Text: fmt.Sprintf("no Kerberos ticket: there is no ticket cache %s (%s)", l.cache, l.conf.path), Hint: "kinit"}
	case err != nil:
		return &Error{Text: fmt.Sprintf("read ticket cache %s: %v", l.cache, err), Hint: "kinit makes a new one"}
	case l.realm == "":
		l.name, l.realm = cache.GetClientPrincipalName(), cache.GetClientRealm()
	}
	kinit := "kinit " + l.Principal()
	if owner := principalName(cache.GetClientPrincipalName().NameString, cache.GetClientRealm()); owner != l.Principal() {
		return &Error{Text: fmt.Sprintf("ticket cache %s had the tickets of %s, and now has those of %s", l.cache, l.Principal(), owner), Hint: kinit}
	}
	for _, c := range cache.GetEntries() {
		t := &Ticket{Key: c.Key, Client: l.name, Realm: l.realm, start: c.StartTime, end: c.EndTime, renewUntil: c.RenewTill}
		if principalName(c.Client.PrincipalName.NameString, c.Client.Realm) == l.Principal() && t.Ticket.Unmarshal(c.Ticket) == nil {
			l.keep(t)
		}
	}
	switch tgt := l.tgts[l.realm]; {
	case tgt == nil:
		return &Error{Text: fmt.Sprintf("ticket cache %s has no ticket-granting ticket of %s", l.cache, l.Principal()), Hint: kinit}
	case !tgt.valid():
		return &Error{Text: fmt.Sprintf("the ticket of %s in %s expired at %s; now it is %s", l.Principal(), l.cache, formatTime(tgt.end), formatTime(time.Now())), Hint: kinit}
	case !isSupported(tgt):
		return &Error{Text: fmt.Sprintf("the ticket of %s in %s has a session key of type %s", l.Principal(), l.cache, enctypeName(tgt.Key.KeyType)),
			Hint: fmt.Sprintf("set %s = aes in %s; %s", loginTypes, l.conf.path, kinit)}
	}
	return nil
}

func isSupported(t *Ticket) bool {
	_, err := crypto.GetEtype(t.Key.KeyType)
	return err == nil
}

// keep stores a ticket of the cache, unless there is one that lasts longer or the ticket cannot be used.
func (l *Login) keep(t *Ticket) {
	tickets, key := l.tgts, t.grants()
	if key == "" {
		tickets, key = l.tickets, t.Ticket.SName.PrincipalNameString()
		if cmp.Or(l.conf.mappedRealm(hostOf(key)), l.realm) != t.Ticket.Realm {
			return
		}
	}
	if old := tickets[key]; (old == nil || t.end.After(old.end)) && (isSupported(t) || key == l.realm) {
		tickets[key] = t
	}
}

var errDamaged = errors.New("the file is damaged")

// loadCache reads a ticket cache of any type. A missing one gives fs.ErrNotExist.
func (l *Login) loadCache() (*credentials.CCache, error) {
	var raw []byte
	var err error
	switch kind, rest, typed := strings.Cut(l.cache, ":"); {
	case !typed || strings.Contains(kind, "/"):
		raw, err = os.ReadFile(l.cache)
	case strings.EqualFold(kind, "FILE"):
		raw, err = os.ReadFile(rest)
	case strings.EqualFold(kind, "DIR"):
		raw, err = readFolder(rest)
	case kind == "KEYRING":
		raw, err = readKeyring(rest)
	case kind == "KCM":
		raw, err = readKCM(cmp.Or(l.conf.value("libdefaults", "kcm_socket"), defaultKCMSocket), rest)
	default:
		err = &Error{Text: fmt.Sprintf("the ticket cache is %s, and only caches of type FILE, DIR, KEYRING and KCM can be read", l.cache), Hint: useFileCache()}
	}
	if err != nil {
		return nil, err
	}
	return parseCache(raw)
}

func useFileCache() string {
	return fmt.Sprintf("export KRB5CCNAME=FILE:%s%d; kinit", fileCache, os.Getuid())
}

// readFolder reads the primary cache of a DIR collection. "DIR::file" names one directly.
func readFolder(dir string) ([]byte, error) {
	if file, ok := strings.CutPrefix(dir, ":"); ok {
		return os.ReadFile(file)
	}
	name, err := os.ReadFile(filepath.Join(dir, "primary"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return os.ReadFile(filepath.Join(dir, cmp.Or(strings.TrimSpace(string(name)), "tkt")))
}

// cacheFile begins a cache file of version 4 without header fields. Keyrings and KCM servers store the principal and the
// tickets as they follow in such a file.
func cacheFile(principal []byte) []byte { return slices.Concat([]byte{5, 4, 0, 0}, principal) }

// parseCache parses a cache file. gokrb5 panics on one that is truncated.
func parseCache(raw []byte) (cache *credentials.CCache, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = errDamaged
		}
	}()
	if !hasValidLengths(raw) {
		return nil, errDamaged
	}
	cache = new(credentials.CCache)
	return cache, cache.Unmarshal(slices.Clip(raw))
}
