package upgrade

import (
	"bytes"
	"encoding/json/jsontext"

	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// QuoteNumericSecrets returns the stored settings of a plugin with all their secrets as strings, and the JSON pointers of
// those that were numbers. weft 0.1.0 has stored a password without quotes as a number, and has not listed it as a secret.
// So a number counts as one if secrets has the same text at its pointer. Each pointer begins with root.
func QuoteNumericSecrets(settings []byte, root string, secrets map[string]string) (quoted []byte, pointers []string) {
	tokens, copied := jsontext.NewDecoder(bytes.NewReader(settings), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)), 0
	for {
		token, err := tokens.ReadToken()
		if err != nil { // the end, or damage that the plugin reports
			break
		}
		if token.Kind() != jsontext.KindNumber {
			continue
		}
		if number, pointer := token.String(), root+string(tokens.StackPointer()); secrets[pointer] == number {
			end := int(tokens.InputOffset())
			quoted = append(append(quoted, settings[copied:end-len(number)]...), `"`+number+`"`...)
			copied, pointers = end, append(pointers, pointer)
		}
	}
	if pointers == nil {
		return settings, nil
	}
	return append(quoted, settings[copied:]...), pointers
}

// MayLackSessionZone reports whether a stored job may have no time zone of sessions only because of its age. weft 0.6.0
// has run each command of Sqoop in UTC, and has stored no zone. A retry of that command names one, and is still the same job.
func MayLackSessionZone(frontEnd remedy.FrontEnd, storedZone string) bool {
	return frontEnd == remedy.Sqoop && storedZone == ""
}
