package elasticsearch

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// maxIDBytes is the server's limit. One longer id makes it refuse the whole request.
	maxIDBytes = 512
	// doubleDigits is the number of decimal digits that survive in a double.
	doubleDigits = 15
)

// encoder turns converted rows into the lines of a bulk request.
type encoder struct {
	*layout
	config *WriterConfig
	zone   *time.Location
	fields []fieldEncoder // one for each column
	action string
	split  func([]byte) [][]byte // cuts the text of a list

	// indices are the names with a date that rows have had; true once the index exists.
	indices map[string]bool

	// numbering is nil unless weft gives the documents their ids.
	numbering *numbering

	// idHash is equal for rows with the same id. appendRow sets it.
	idHash uint32

	batch     *plugins.Batch
	row       int
	refused   *plugins.Refusals
	key, part []byte
	parsed    plugins.Vector
}

type fieldEncoder struct {
	plugins.Column
	keyScale   int // digits of a second in an id
	dates      dateFormats
	input      dateFormats    // read texts as dates
	zone       *time.Location // of the input, and of dates that are sent
	sqlTimes   bool           // a text such as 2024-01-02 03:04:05 is read as a date; others are sent as they are
	textOrJSON bool
	takesLists bool // the column has the texts of JSON values, whose lists stay lists
	isPoint    bool
	bareItems  bool // numbers in a list get no quotes
}

func newEncoder(w *writer, a plugins.Attempt, x *index) (*encoder, error) {
	l, err := w.newLayout(a.Columns)
	if err != nil {
		return nil, err
	}
	e := &encoder{layout: l, config: w.config, zone: w.setup.Zone, refused: &w.refused, indices: map[string]bool{}, action: `{"` + w.config.action() + `":{`}
	if e.numbering = w.numbering; e.numbering != nil {
		e.action = `{"create":{` // a late request must not replace a document
	}
	if e.updates() {
		e.action = `{"update":{"` + w.client.version.retryKey() + `":3,`
	}
	for i, spec := range l.columns {
		f := w.config.fieldFor(spec, a.Columns[i], x.field(spec.Name))
		f.day, f.sqlText = f.day && a.Target[i].Kind == plugins.KindDate, f.sqlText && a.Target[i].Kind == plugins.KindDatetime // the plan decides
		c := fieldEncoder{Column: a.Target[i], keyScale: a.Columns[i].Scale, textOrJSON: slices.Contains(textOrJSONTypes, f.typ),
			bareItems: spec.DstArray && isNumber(f.column().Kind)}
		c.dates, c.sqlTimes = w.config.dateOutput(spec, f), f.isDate() && f.hasDefaultFormat() && w.config.sendsDateText(spec)
		c.takesLists = a.Columns[i].Kind == plugins.KindJSON && holdsText(f.typ) && w.config.dialect == plugins.DialectNative
		c.isPoint = c.Kind == plugins.KindBytes && f.typ == "geo_point"
		if spec.readsDates() {
			c.input, _ = spec.dateInput()
		}
		if c.zone, err = spec.zone(e.zone); err != nil {
			c.zone = e.zone // Validate has refused it if the column needs it
		}
		e.fields = append(e.fields, c)
	}
	e.split = w.config.itemSplitter()
	e.document.members = e.shape(e.document.members, x, "")
	return e, nil
}

// shape finds the objects that are points. For DataX and ChunJun it dissolves the others into names with dots.
func (e *encoder) shape(members []*member, x *index, prefix string) (shaped []*member) {
	flat := e.config.dialect != plugins.DialectNative && !e.config.isFlinkX()
	for _, m := range members {
		path := prefix + m.name
		if m.point = x.field(path).typ == "geo_point"; !m.point && m.members != nil {
			if m.members = e.shape(m.members, x, path+"."); flat {
				shaped = append(shaped, m.members...)
				continue
			}
		}
		if flat {
			m.key = append(appendString(nil, []byte(path)), ':')
		}
		shaped = append(shaped, m)
	}
	return shaped
}

// isNull says that all columns of a member are NULL.
func (e *encoder) isNull(m *member) bool {
	if m.members == nil {
		return e.batch.Columns[m.column].IsNull(e.row)
	}
	return !slices.ContainsFunc(m.members, func(m *member) bool { return !e.isNull(m) })
}

func (e *encoder) updates() bool {
	return e.config.WriteMode == modeUpdate || e.config.WriteMode == modeUpsert
}

func (e *encoder) refuse(column int, code plugins.RowCode, format string, args ...any) {
	e.refused.Add(plugins.RowError{Index: e.row, Column: e.fields[column].Name, Code: code, Cause: fmt.Sprintf(format, args...)})
}

// appendQuoted appends a text of the row as a JSON string. It refuses bytes that are no UTF-8, which would be replaced.
func (e *encoder) appendQuoted(dst []byte, column int, text []byte) []byte {
	dst, err := jsontext.AppendQuote(dst, text)
	if err != nil {
		e.refuse(column, plugins.RowConversion, "the text is not UTF-8")
	}
	return dst
}

// appendRow appends the lines of a row. If it refuses the row, it appends nothing.
func (e *encoder) appendRow(dst []byte, b *plugins.Batch, row int) []byte {
	e.batch, e.row, e.idHash = b, row, uint32(row)
	start := len(dst)
	dst = e.appendAction(dst)
	switch e.config.action() {
	case modeIndex, modeCreate:
		dst = append(e.appendDocument(dst), '\n')
	case modeUpdate:
		dst = append(e.appendDocument(append(dst, `{"doc":`...)), "}\n"...)
	case modeUpsert:
		dst = append(e.appendDocument(append(dst, `{"doc_as_upsert":true,"doc":`...)), "}\n"...)
	}
	if e.refused.Has(row) {
		return dst[:start]
	}
	if e.numbering != nil {
		e.numbering.next++
	}
	return dst
}

func (e *encoder) appendAction(dst []byte) []byte {
	dst = append(dst, e.action...)
	if n := e.numbering; n != nil {
		dst = append(n.append(append(dst, `"_id":"`...), n.next), `",`...)
	}
	if len(e.id) > 0 {
		column, null := e.joinKey(e.id, e.config.IDDelimiter)
		switch {
		case null:
			e.refuse(column, plugins.RowNull, "NULL cannot be part of a document id")
		case len(e.key) == 0 || len(e.key) > maxIDBytes:
			e.refuse(column, plugins.RowConstraint, "the document id has %d bytes; it must have 1 to %d", len(e.key), maxIDBytes)
		}
		e.idHash = crc32.ChecksumIEEE(e.key)
		dst = append(e.appendQuoted(append(dst, `"_id":`...), column, e.key), ',')
	}
	if column, _ := e.joinKey(e.routing, ""); len(e.key) > 0 {
		dst = append(e.appendQuoted(append(dst, `"routing":`...), column, e.key), ',')
	}
	if len(e.version) > 0 {
		if column, null := e.joinKey(e.version[:1], ""); null || e.key[0] == '-' {
			e.refuse(column, plugins.RowConstraint, "a version must not be NULL or negative")
		}
		dst = append(append(append(dst, `"version_type":"external_gte","version":`...), e.key...), ',')
	}
	if e.date >= 0 {
		dst = e.appendIndex(dst)
	}
	return append(closeWith(dst, '}'), "}\n"...)
}

func (e *encoder) appendIndex(dst []byte) []byte {
	if e.batch.Columns[e.date].IsNull(e.row) {
		e.refuse(e.date, plugins.RowNull, "NULL cannot be the date of an index name")
		return dst
	}
	e.key = e.config.name.append(e.key[:0], e.time(e.date))
	if _, seen := e.indices[string(e.key)]; !seen {
		e.indices[string(e.key)] = false
	}
	return appendString(append(dst, `"_index":`...), e.key)
}

// joinKey puts the texts of the parts into e.key. It returns a column to blame, and whether
// that is NULL. Native jobs escape the delimiter, so that different rows get different keys.
func (e *encoder) joinKey(parts []keyPart, delimiter string) (column int, null bool) {
	e.key = e.key[:0]
	escape := len(parts) > 1 && delimiter != "" && e.config.dialect == plugins.DialectNative
	for i, p := range parts {
		if i > 0 {
			e.key = append(e.key, delimiter...)
		}
		if p.column < 0 {
			e.key = append(e.key, p.constant...)
			continue
		}
		v := &e.batch.Columns[p.column]
		switch column = p.column; {
		case v.IsNull(e.row):
			return column, true
		case p.day && isDated(v.Kind):
			e.part = e.time(column).AppendFormat(e.part[:0], time.DateOnly)
		case v.Kind == plugins.KindTimestamp && e.config.dialect != plugins.DialectNative:
			e.part = e.time(column).AppendFormat(e.part[:0], "2006-01-02 15:04:05.999999")
		default:
			e.part = plugins.AppendText(e.part[:0], v, e.row, e.fields[column].keyScale)
		}
		for _, c := range e.part {
			if escape && (c == '\\' || c == delimiter[0]) {
				e.key = append(e.key, '\\')
			}
			e.key = append(e.key, c)
		}
	}
	return column, false
}

func (e *encoder) appendDocument(dst []byte) []byte {
	if e.source < 0 {
		return e.appendObject(dst, &e.document)
	}
	text := e.batch.Columns[e.source].Bytes(e.row)
	if !bytes.HasPrefix(text, []byte("{")) {
		e.refuse(e.source, plugins.RowConversion, "a document must be a JSON object")
	}
	return e.appendJSON(dst, e.source, text)
}

func (e *encoder) appendObject(dst []byte, o *member) []byte {
	dst = append(dst, '{')
	for _, m := range o.members {
		switch null := e.isNull(m); {
		case m.members != nil && (!null || e.config.WriteNull && !m.point):
			dst = append(e.appendObject(append(dst, m.key...), m), ',')
		case !null:
			dst = append(e.appendValue(append(dst, m.key...), m.column), ',')
		case e.config.WriteNull:
			dst = append(append(dst, m.key...), "null,"...)
		}
	}
	return closeWith(dst, '}')
}

func (e *encoder) appendValue(dst []byte, column int) []byte {
	v := &e.batch.Columns[column]
	switch v.Kind {
	case plugins.KindBool, plugins.KindInt64, plugins.KindUint64:
		return plugins.AppendText(dst, v, e.row, 0)
	case plugins.KindFloat32, plugins.KindFloat64, plugins.KindDecimal:
		return e.appendFraction(dst, column)
	case plugins.KindString:
		return e.appendText(dst, column, v.Bytes(e.row))
	case plugins.KindJSON:
		return e.appendJSON(dst, column, v.Bytes(e.row))
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		return e.appendTime(dst, column, e.time(column))
	}
	if e.fields[column].isPoint {
		point, ok := special.ParseStoredPoint(v.Bytes(e.row))
		if !ok {
			e.refuse(column, plugins.RowConversion, "the value is no point with longitude and latitude in SRID 0 or 4326")
		}
		return point.AppendJSON(dst)
	}
	return append(plugins.AppendText(append(dst, '"'), v, e.row, e.fields[column].Scale), '"')
}

func (e *encoder) appendFraction(dst []byte, column int) []byte {
	v := &e.batch.Columns[column]
	e.part = plugins.AppendText(e.part[:0], v, e.row, 0)
	if e.config.dialect != plugins.DialectNative && e.part[len(e.part)-1] <= '9' && (v.Kind != plugins.KindDecimal || e.fields[column].Precision > 0 && e.columns[column].Type != "decimal") {
		if dst, ok := appendJavaNumber(dst, e.part, v.Kind != plugins.KindDecimal); ok {
			return dst
		}
	}
	switch text := e.part; {
	case text[len(text)-1] > '9':
		e.refuse(column, plugins.RowConversion, "%s is not a number that a document can hold", text)
	case v.Kind == plugins.KindDecimal && len(text) > doubleDigits+1 && !e.config.Dynamic:
		return appendString(dst, text) // an update or a pipeline would round a number
	case v.Kind != plugins.KindDecimal && !bytes.ContainsAny(text, ".e"):
		return append(append(dst, text...), ".0"...) // dynamic mapping would choose long
	}
	return append(dst, e.part...)
}

func (e *encoder) appendText(dst []byte, column int, text []byte) []byte {
	switch f := &e.fields[column]; {
	case e.columns[column].Array:
		return e.appendList(dst, column, text)
	case f.input != nil:
		t, ok := f.input.parse(string(text), f.zone)
		if !ok {
			e.refuse(column, plugins.RowConversion, "%.60q is no date of the format %s", text, e.columns[column].Format)
		}
		return e.appendTime(dst, column, t.In(f.zone))
	case f.sqlTimes:
		if t, ok := parseSQLTime(text, f.zone); ok {
			return e.appendTime(dst, column, t)
		} else if len(bytes.TrimSpace(text)) == 0 {
			return append(dst, "null"...)
		}
	case f.takesLists && isListOfValues(gjson.ParseBytes(text)), f.textOrJSON && len(text) > 0 && (text[0] == '{' || text[0] == '['):
		return e.appendJSON(dst, column, text)
	}
	return e.appendQuoted(dst, column, text)
}

func (e *encoder) appendList(dst []byte, column int, text []byte) []byte {
	f := &e.fields[column]
	if f.bareItems && len(bytes.TrimSpace(text)) == 0 {
		return append(dst, "null"...)
	}
	dst = append(dst, '[')
	for _, item := range e.split(text) {
		switch number := bytes.TrimSpace(item); {
		case f.bareItems && len(number) == 0:
			dst = append(dst, "null,"...)
		case f.bareItems && isJSONNumber(number):
			dst = append(append(dst, number...), ',')
		default:
			dst = append(e.appendQuoted(dst, column, item), ',')
		}
	}
	return closeWith(dst, ']')
}

// appendJSON checks the text: one that is not a single value could add fields or actions.
func (e *encoder) appendJSON(dst []byte, column int, text []byte) []byte {
	if !json.Valid(text) {
		e.refuse(column, plugins.RowConversion, "%.60q is not JSON", text)
	}
	return appendOneLine(dst, text)
}

func (e *encoder) appendTime(dst []byte, column int, t time.Time) []byte {
	f := &e.fields[column]
	switch {
	case f.Kind == plugins.KindString && f.dates.column().Kind != plugins.KindTimestamp: // the field has wall-clock times
		_, offset := t.Zone()
		t = t.Add(time.Duration(offset) * time.Second).UTC()
	case f.Kind == plugins.KindTimestamp:
		t = t.In(f.zone)
	}
	dst, ok := f.dates.append(dst, t, f.Kind == plugins.KindDate)
	if !ok {
		e.refuse(column, plugins.RowPrecision, "the date format of the field cannot hold %s", t.Format(time.RFC3339Nano))
	}
	return dst
}

// time returns a date or time. Only an instant is moved into the job's zone.
func (e *encoder) time(column int) time.Time {
	v, row := &e.batch.Columns[column], e.row
	if v.Text {
		e.parsed.Reset(v.Kind)
		if err := plugins.ParseText(&e.parsed, v.Bytes(row)); err != nil {
			e.refuse(column, plugins.RowConversion, "%v", err)
			return time.Time{}
		}
		v, row = &e.parsed, 0
	}
	switch v.Kind {
	case plugins.KindDate:
		return time.Unix(v.Ints[row]*(day/second), 0).UTC()
	case plugins.KindTimestamp:
		return time.UnixMicro(v.Ints[row]).In(e.zone)
	}
	return time.UnixMicro(v.Ints[row]).UTC()
}
