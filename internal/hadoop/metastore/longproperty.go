package metastore

import (
	"encoding/base64"
	"fmt"
	"strings"
)

// propertyLength is the longest value that every metastore takes. A longer one ends with continuedMark, and goes on in
// the properties key.1, key.2 and so on.
const (
	propertyLength = 4000
	continuedMark  = "-"
)

// LongProperty returns the properties that store data. Base64 passes the variables of Hive and the Latin-1 of a
// metastore unchanged.
func LongProperty(key string, data []byte) map[string]string {
	const room = propertyLength - len(continuedMark)
	pieces := map[string]string{}
	name, rest := key, base64.StdEncoding.EncodeToString(data)
	for len(rest) > room {
		pieces[name] = rest[:room] + continuedMark
		name, rest = fmt.Sprint(key, ".", len(pieces)), rest[room:]
	}
	pieces[name] = rest
	return pieces
}

// ReadLongProperty returns nothing for a missing or damaged value.
func ReadLongProperty(parameters map[string]string, key string) []byte {
	value := parameters[key]
	for i := 1; strings.HasSuffix(value, continuedMark); i++ {
		value = strings.TrimSuffix(value, continuedMark) + parameters[fmt.Sprint(key, ".", i)]
	}
	data, err := base64.StdEncoding.DecodeString(value)
	if err != nil {
		return nil
	}
	return data
}
