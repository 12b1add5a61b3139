package sqoop

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

const nullProperty = "serialization.null.format"

// property returns a setting of a table. TBLPROPERTIES override SERDEPROPERTIES.
func property(table *metastore.Table, key string) (value string, isSet bool) {
	value, isSet = table.Parameters[key]
	if !isSet {
		value, isSet = table.Storage.Parameters[key]
	}
	return value, isSet
}

func isCreatedByWeft(table *metastore.Table) bool { return table.Parameters["weft.created"] == "true" }

// isDelimitedText reports whether a table has the format that --hive-import gives a new one.
func isDelimitedText(table *metastore.Table) bool {
	return strings.HasSuffix(table.Storage.InputFormat, ".TextInputFormat") && strings.HasSuffix(table.Storage.Serializer, ".LazySimpleSerDe")
}

// formOfTable returns the form in which weft and Hive write the text of a table.
func formOfTable(table *metastore.Table) textForm {
	value := func(key string) string {
		text, _ := property(table, key)
		return text
	}
	form := textForm{delimiter: hiveCharacter(cmp.Or(value("field.delim"), value("serialization.format"), "1")), encoding: value("serialization.encoding")}
	if escape, isSet := property(table, "escape.delim"); isSet {
		form.escape = hiveCharacter(cmp.Or(escape, `\`))
	}
	form.ofTable = new(hiveNull)
	if marker, isSet := property(table, nullProperty); isSet {
		form.ofTable = &marker
	}
	form.headerLines, _ = strconv.Atoi(value("skip.header.line.count")) // it is 0 if the table lacks it
	for i, c := range table.Storage.Columns {
		if c.Type == "binary" {
			form.base64Fields = append(form.base64Fields, i)
		}
	}
	return form
}

// hiveCharacter returns the character that a property means: a number is its code, and of other texts the first one counts.
func hiveCharacter(text string) string {
	if code, err := strconv.ParseInt(text, 10, 8); err == nil {
		return string([]byte{byte(code)})
	}
	return text[:1]
}
