package krb

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// MIT Kerberos keeps the cache KEYRING:anchor:collection:cache in keyrings of the kernel:
//
//	anchor: the persistent keyring, or that of the session or the user
//	  _krb, or _krb_<collection>
//	    krb_ccache:primary          version (4), length (4) and name of the default cache
//	    <cache>
//	      __krb5_princ__            the principal
//	      <service>                 one key for each ticket

// readKeyring returns a cache of the kernel as a cache file.
func readKeyring(name string) ([]byte, error) {
	// A thread may read only keys that it possesses, and each thread has its own keyring for those.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	file, err := readKeyringCache(name)
	switch {
	case isMissingKey(err):
		return nil, fs.ErrNotExist
	case err != nil:
		return nil, &Error{Text: fmt.Sprintf("read ticket cache KEYRING:%s: %v", name, err), Hint: useFileCache()}
	}
	return file, nil
}

func isMissingKey(err error) bool {
	return errors.Is(err, unix.ENOKEY) || errors.Is(err, unix.EKEYEXPIRED) || errors.Is(err, unix.EKEYREVOKED)
}

func readKeyringCache(name string) ([]byte, error) {
	cache, err := findKeyringCache(name)
	if err != nil {
		return nil, err
	}
	principal, err := readNamedKey(cache, "__krb5_princ__")
	if err != nil {
		return nil, err
	}
	ids, err := readKey(cache)
	if err != nil {
		return nil, err
	}
	file := cacheFile(principal)
	for id := range slices.Chunk(ids, 4) {
		ticket, err := readTicketKey(int(int32(binary.NativeEndian.Uint32(id))))
		if err != nil && !isMissingKey(err) { // a key expires with its ticket
			return nil, err
		}
		file = append(file, ticket...)
	}
	return file, nil
}

// findKeyringCache returns the keyring of a cache.
func findKeyringCache(name string) (int, error) {
	anchor, rest, ok := strings.Cut(name, ":")
	if !ok {
		anchor, rest = "legacy", name
	}
	collectionName, cache, _ := strings.Cut(rest, ":")
	collection, err := findCollection(anchor, collectionName)
	if err != nil {
		return 0, err
	}
	if cache == "" {
		primary, err := readNamedKey(collection, "krb_ccache:primary")
		if err != nil && !isMissingKey(err) {
			return 0, err
		}
		cache = cmp.Or(string(primary[min(8, len(primary)):]), collectionName, "tkt")
	}
	return unix.KeyctlSearch(collection, "keyring", cache, 0)
}

func findCollection(anchor, name string) (int, error) {
	ring, collection := unix.KEY_SPEC_USER_KEYRING, "_krb_"+name
	switch anchor {
	case "user":
	case "session", "legacy":
		ring = unix.KEY_SPEC_SESSION_KEYRING
	case "persistent":
		uid, err := strconv.Atoi(cmp.Or(name, strconv.Itoa(os.Geteuid())))
		if err != nil {
			return 0, fmt.Errorf("%q is not the number of a user", name)
		}
		collection = "_krb"
		persistent, err := unix.KeyctlInt(unix.KEYCTL_GET_PERSISTENT, uid, unix.KEY_SPEC_THREAD_KEYRING, 0, 0)
		if err == nil {
			ring = persistent
		} else if !errors.Is(err, unix.EOPNOTSUPP) || uid != os.Geteuid() { // without such keyrings, kinit takes the user's
			return 0, err
		}
	default:
		return 0, fmt.Errorf("only the keyrings persistent, session and user outlast kinit, not %s", anchor)
	}
	return unix.KeyctlSearch(ring, "keyring", collection, unix.KEY_SPEC_THREAD_KEYRING)
}

// readTicketKey returns the ticket in a key, or nothing if the key holds something else.
func readTicketKey(id int) ([]byte, error) {
	description, err := unix.KeyctlString(unix.KEYCTL_DESCRIBE, id) // type;uid;gid;permissions;name
	if err != nil || strings.HasPrefix(description, "keyring;") || strings.Contains(description, ";__krb5_") {
		return nil, err
	}
	return readKey(id)
}

func readNamedKey(ring int, name string) ([]byte, error) {
	id, err := unix.KeyctlSearch(ring, "user", name, 0)
	if err != nil {
		return nil, err
	}
	return readKey(id)
}

func readKey(id int) ([]byte, error) {
	var content []byte
	for { // the first call gives the size, and the key may grow before the next
		size, err := unix.KeyctlBuffer(unix.KEYCTL_READ, id, content, 0)
		if err != nil {
			return nil, err
		}
		if size <= len(content) {
			return content[:size], nil
		}
		content = make([]byte, size)
	}
}
