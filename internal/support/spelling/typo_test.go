package spelling

import (
	"strings"
	"testing"
)

func TestIsSameWord(t *testing.T) {
	for want, pairs := range map[bool]string{
		true:  "ID/id userId/user_id emial/email emali/email idd/id adress/address",
		false: "id/id id/_id stage/state item/items mail/email contact_id/contract_id price_a/price_b lat/alt uid/uuid a12/a21",
	} {
		for pair := range strings.FieldsSeq(pairs) {
			a, b, _ := strings.Cut(pair, "/")
			if IsSameWord(a, b) != want || IsSameWord(b, a) != want {
				t.Errorf("%s: want %t", pair, want)
			}
		}
	}
}

func TestIsTypo(t *testing.T) {
	for want, pairs := range map[bool]string{
		true:  "ID/id userId/user_id mial/mail idd/id pasword/password mail/email",
		false: "id/id id/_id a/b date/rate line1/line2 phone/phone2 created_at/created_by",
	} {
		for pair := range strings.FieldsSeq(pairs) {
			a, b, _ := strings.Cut(pair, "/")
			if IsTypo(a, b) != want || IsTypo(b, a) != want {
				t.Errorf("%s: want %t", pair, want)
			}
		}
	}
}
