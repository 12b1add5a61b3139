//go:build long

package paimon

import (
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

// HiveColumns is hiveColumns for the JSON of a schema.
func HiveColumns(text string, listed []metastore.Column, release int) ([]metastore.Column, error) {
	s := new(schema)
	err := json.Unmarshal([]byte(text), s)
	return hiveColumns(s, listed, release), err
}

// IsClassified is isClassified.
var IsClassified = isClassified

// CheckOption returns what each limit and the list of harmless options say about one option.
func CheckOption(name, value string) error {
	s := &schema{Options: map[string]string{name: value}}
	for _, limits := range [][]limit{limitsOfAll, limitsOfReader, limitsOfMerging, limitsOfWriter} {
		if err := s.check("the table", "", limits...); err != nil {
			return err
		}
	}
	return s.checkClassified("the table")
}
