package krb

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// enctypes are the supported encryption types in MIT's default order. Each has its name, its aliases and its family.
var enctypes = []struct {
	id    int32
	names []string
}{
	{18, []string{"aes256-cts-hmac-sha1-96", "aes256-cts", "aes256-sha1", "aes"}},
	{17, []string{"aes128-cts-hmac-sha1-96", "aes128-cts", "aes128-sha1", "aes"}},
	{20, []string{"aes256-cts-hmac-sha384-192", "aes256-sha2", "aes"}},
	{19, []string{"aes128-cts-hmac-sha256-128", "aes128-sha2", "aes"}},
	{16, []string{"des3-cbc-sha1", "des3-hmac-sha1", "des3-cbc-sha1-kd", "des3"}},
	{23, []string{"rc4-hmac", "arcfour-hmac", "arcfour-hmac-md5", "rc4"}},
}

// The settings with the encryption types of a login, and with those of service tickets.
const (
	loginTypes   = "default_tkt_enctypes"
	serviceTypes = "default_tgs_enctypes"
)

// enctypes returns the types that loginTypes or serviceTypes allows. It returns all if the list has no supported type.
func (c *conf) enctypes(key string) []int32 {
	list := parseEnctypes(cmp.Or(c.value("libdefaults", key), c.value("libdefaults", "permitted_enctypes")))
	if len(list) == 0 {
		return parseEnctypes("DEFAULT")
	}
	return list
}

// parseEnctypes reads a list such as "DEFAULT -rc4" or "aes256-cts, rc4-hmac". It skips unknown names.
func parseEnctypes(text string) (list []int32) {
	for word := range strings.FieldsSeq(strings.ToLower(strings.ReplaceAll(text, ",", " "))) {
		name := strings.TrimLeft(word, "+-")
		for _, e := range enctypes {
			switch {
			case name != "default" && !slices.Contains(e.names, name):
			case word[0] == '-':
				list = slices.DeleteFunc(list, func(id int32) bool { return id == e.id })
			case !slices.Contains(list, e.id):
				list = append(list, e.id)
			}
		}
	}
	return list
}

func enctypeName(id int32) string {
	for _, e := range enctypes {
		if e.id == id {
			return e.names[0]
		}
	}
	return fmt.Sprintf("number %d (not supported)", id)
}

// enctypeNames lists types for a message.
func enctypeNames(ids []int32) string {
	var names []string
	for _, id := range ids {
		names = append(names, enctypeName(id))
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}
