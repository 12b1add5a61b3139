package mongodb

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// An image in the log is a document. With the layout keyLayout it has only its _id.
const keyLayout = "key"

var _ interface {
	cdc.Source
	changelog.PageReader
} = (*reader)(nil)

// outsideOfDocument finds the operators by which a document may enter a filter without any change of its own.
var outsideOfDocument = lazyregexp.New(`\$(\$NOW|\$CLUSTER_TIME|where|function|rand|sampleRate)\b`)

// LoggedTable implements cdc.Source.
func (r *reader) LoggedTable() (_ cdc.Table, why string) {
	switch {
	case r.tool() != native:
		return cdc.Table{}, "the job is one of FlinkX or DataX"
	case outsideOfDocument().MatchString(r.config.Query):
		return cdc.Table{}, "the query may depend on the time"
	}
	return cdc.Table{Server: fmt.Sprint(r.Address, r.Database), Name: r.Collection}, ""
}

// SelectsInSQL implements changelog.RowFinder.
func (r *reader) SelectsInSQL() bool {
	return strings.Trim(r.config.Query, "{} \t\r\n") != ""
}

// Selection implements cdc.Source.
func (r *reader) Selection() string {
	return fmt.Sprintf("%q", []string{r.namespace(), r.config.Query, r.config.JSONFormat})
}

// OpenLog implements cdc.Source. The server knows nothing of its consumers.
func (r *reader) OpenLog(ctx context.Context, _ string) (cdc.Log, error) {
	if err := r.connect(ctx); err != nil {
		return nil, err
	}
	if !r.isDirect && r.preference.Mode() != readpref.PrimaryMode {
		return nil, fault.Fatal(plugins.ReasonConfig, "remove readPreference; to spare the primary, name one secondary alone",
			"a sync by log must read one member, because another may lack changes before its position")
	}
	return &oplog{session: &r.session}, nil
}

// OpenKeys implements changelog.RowFinder. The key is _id.
func (r *reader) OpenKeys(ctx context.Context, key []plugins.Column, keys []string) error {
	ids := bson.A{}
	for _, text := range keys {
		found, err := r.idsOf(key[0], rowkey.Values(text)[0])
		if err != nil {
			return fmt.Errorf("look up the changed documents: %w", err)
		}
		ids = append(ids, found...)
	}
	return r.open(ctx, idRange{}, nil, bson.M{idField: bson.M{"$in": ids}})
}

// idsOf returns the ids that a column reads as a value of rowkey.Key.
func (r *reader) idsOf(c plugins.Column, text *string) (bson.A, error) {
	var v plugins.Vector
	v.Reset(c.Kind)
	switch {
	case text == nil:
		return bson.A{nil}, nil
	case hasIDTexts(r.setup.Columns):
		id, err := parseID(*text)
		return bson.A{id}, err
	case c.Kind == plugins.KindString:
		return idsWithText(*text), nil
	case c.Kind == plugins.KindBytes:
		data, err := hex.DecodeString(*text)
		var ids bson.A
		for _, subtype := range []byte{bson.TypeBinaryGeneric, bson.TypeBinaryUUIDOld, bson.TypeBinaryUUID, bson.TypeBinaryMD5, bson.TypeBinaryUserDefined} {
			ids = append(ids, bson.Binary{Subtype: subtype, Data: data})
		}
		return ids, err
	}
	if err := plugins.ParseText(&v, []byte(*text)); err != nil {
		return nil, err
	}
	id, err := valueOf(&v, 0)
	return bson.A{id}, err
}

// NewDecoder implements cdc.Source.
func (r *reader) NewDecoder(_ context.Context, columns []plugins.Column) (cdc.Decoder, error) {
	isOther := func(c plugins.Column) bool { return c.Name != idField }
	return imageDecoder{decoder: r.newDecoder(columns), needsDocument: slices.ContainsFunc(columns, isOther)}, nil
}

// imageDecoder implements cdc.Decoder.
type imageDecoder struct {
	*decoder
	needsDocument bool
}

// Append implements cdc.Decoder. The limit of a row does not count for its key, or for fields that are not read.
func (d imageDecoder) Append(b *plugins.Batch, layout string, image []byte) error {
	isTooLarge := len(image) > d.maxBytes
	switch {
	case d.needsDocument && (layout == keyLayout || isTooLarge):
		return cdc.ErrIncomplete
	case bson.Raw(image).Validate() != nil:
		return errors.New("the log has a damaged document")
	}
	d.appendRow(b, image)
	return nil
}
