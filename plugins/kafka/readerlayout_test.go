//go:build long

package kafka

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestHiddenValuesAreInNoOtherColumn(t *testing.T) {
	u, url := newUser(t), newTopic(t, 1).add(0, `{"id":"1","user":{"mail":"canary"}}`).url()
	for _, pair := range [][2]string{{"user.mail", "_value"}, {"user.mail", "user"}, {"user", "user.mail"}} {
		source := []string{url, fields("_key id " + pair[0] + " " + pair[1])}
		u.WantGuarded(t, rig.SharedValue{Source: source, Hidden: pair[0], Other: pair[1]})
	}
	text := []string{newTopic(t, 1).add(0, "1,canary").url(), "--reader=format=text", fields("id mail _value")}
	u.WantGuarded(t, rig.SharedValue{Source: text, Hidden: "mail", Other: "_value"})

	all := fields("id user.mail _value")
	u.says(2, "_value contains it", "copy", url, "-", all, "--drop=user.mail")
	u.says(2, "id is a part of it", "copy", url, "-", all, "--mask=_value")
	u.says(0, "1,canary", "copy", url, "-", all, "--drop=_value")
	u.says(0, "1,xxxxxx", "copy", url, "-", all, "--mask=_value,user.mail")
	u.says(0, "canary", "copy", url, "-", "--drop=_key,_headers")
}
