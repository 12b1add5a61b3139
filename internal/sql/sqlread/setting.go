package sqlread

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// Text is a setting that job files give as text, as a number or as a boolean:
// startLocation is both 1700000000000 and "2024-01-31 00:00:00".
type Text string

// UnmarshalJSON takes a string, a number, a boolean or null.
func (t *Text) UnmarshalJSON(data []byte) error {
	var one string
	switch c := first(data); {
	case c == '"' || c == 'n':
		if err := json.Unmarshal(data, &one); err != nil {
			return err
		}
	case c == '-' || c >= '0' && c <= '9' || c == 't' || c == 'f':
		one = string(bytes.TrimSpace(data))
	default:
		return fmt.Errorf("want a text or a number")
	}
	*t = Text(strings.TrimSpace(one))
	return nil
}

func first(data []byte) byte {
	data = bytes.TrimSpace(data)
	if len(data) == 0 {
		return 0
	}
	return data[0]
}
