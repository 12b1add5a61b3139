package hive

import (
	"bytes"
	"compress/zlib"
	"encoding/json"
	"errors"
	"hash/crc32"
	"io"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/internal/upgrade"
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
	// Types has further choices, until the next design takes them into Choices.
	Types upgrade.CreatedChoicesInHive `json:"types,omitempty"`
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

// madeOf returns zero if the property is missing or damaged.
func madeOf(t *metastore.Table) (m made) {
	const limitBytes = 16 << 20
	z, err := zlib.NewReader(bytes.NewReader(metastore.ReadLongProperty(t.Parameters, madeProperty)))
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
