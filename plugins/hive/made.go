package hive

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
)

// madeProperty has what weft has made of a table. All else belongs to the user.
const madeProperty = "weft.design"

// made is the content of madeProperty.
type made struct {
	// Table has no key and no NOT NULL. They only inform, so they are no reason to rebuild.
	Table    *schemachange.Table    `json:"table"`
	Declared metastore.Declarations `json:"declared,omitzero"`
	// Comments has a checksum of each comment, by the name of its column. The table has the name "".
	Comments map[string]uint32 `json:"comments,omitempty"`
	// With and Choices are the choices of createWith and types. They hold for later jobs that make none.
	With    []string              `json:"with"`
	Choices []schemachange.Choice `json:"choices,omitempty"`
	// Types has the choices that weft 0.5.0 has stored, by the name of the column.
	Types map[string]chosenType `json:"types,omitempty"`
}

// chosenType holds as long as weft 0.5.0 would give the column the type InPlaceOf.
type chosenType struct {
	Type      string `json:"type"`
	InPlaceOf string `json:"for"`
}

func checksumOf(comment string) uint32 { return crc32.ChecksumIEEE([]byte(comment)) }

// noteComments records the comments of a source.
func (m *made) noteComments(ofTable string, columns []metastore.Column) {
	m.Comments = map[string]uint32{"": checksumOf(ofTable)}
	for _, c := range columns {
		if c.Comment != "" {
			m.Comments[c.Name] = checksumOf(c.Comment)
		}
	}
}

// encode compresses the design, because Hive copies the properties of a table into each query.
func (m made) encode() ([]byte, error) {
	var packed bytes.Buffer
	z := zlib.NewWriter(&packed)
	err := errors.Join(json.NewEncoder(z).Encode(m), z.Close())
	return packed.Bytes(), err
}

// madeOf returns zero for a table of weft 0.4.0, and for a damaged property.
func madeOf(t *metastore.Table) (m made) {
	const limitBytes = 16 << 20
	z, err := zlib.NewReader(bytes.NewReader(readLongProperty(t.Parameters, madeProperty)))
	if err != nil || json.NewDecoder(io.LimitReader(z, limitBytes)).Decode(&m) != nil {
		return made{}
	}
	return m
}

// designOf returns columns in the words of the planner.
func designOf(columns []metastore.Column) *schemachange.Table {
	design := &schemachange.Table{IsKeyKnown: true}
	for _, c := range columns {
		design.Columns = append(design.Columns, schemachange.Column{Name: c.Name, Type: c.Type})
	}
	return design
}

// propertyLength is the longest value that every metastore takes. A longer one ends with continuedMark, and goes on in
// the properties key.1, key.2 and so on.
const (
	propertyLength = 4000
	continuedMark  = "-"
)

// longProperty returns the properties that store data. Base64 passes the variables of Hive and the Latin-1 of a
// metastore unchanged.
func longProperty(key string, data []byte) map[string]string {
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

// readLongProperty returns nothing for a missing or damaged value.
func readLongProperty(parameters map[string]string, key string) []byte {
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
