package elasticsearch

import (
	"errors"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// Column is one element of the writer's setting column: a name, or an object.
type Column struct {
	Name      string         `json:"name" level:"required" doc:"The field. Dots make inner objects."`
	Type      string         `json:"type" doc:"A field type of the server, such as keyword or nested; or id, routing or version. Default: that of the mapping, or of the reader's column."`
	Format    string         `json:"format" level:"advanced" doc:"With the type date: the pattern by which strings and numbers are read."`
	Timezone  string         `json:"timezone" level:"advanced" doc:"With the type date: the time zone of the values. Default: that of the job."`
	Origin    bool           `json:"origin" level:"old" doc:"Sends a date unchanged, and puts format into the mapping."`
	Array     bool           `json:"array" level:"old" doc:"Splits a string into a list, at splitter."`
	DstArray  bool           `json:"dstArray" level:"old" doc:"Writes the numbers of such a list without quotes."`
	JSONArray bool           `json:"json_array" level:"advanced" doc:"Sends a string with JSON as it is, such as a list for a keyword field."`
	Mapping   map[string]any `json:"mapping" weft:"alias=other_params,analyzer,norms,index_options,doc_values,eager_global_ordinals,ignore_above,fields,dynamic,dstFormat" level:"advanced" type:"any" doc:"An object with further parameters of the field, such as {\"analyzer\": \"english\"}. DataX has some of them beside the name."`
}

// UnmarshalJSON implements json.Unmarshaler.
func (c *Column) UnmarshalJSON(data []byte) error {
	v := gjson.ParseBytes(data)
	switch {
	case v.Type == gjson.String:
		c.Name = v.Str
		return nil
	case !v.IsObject():
		return errors.New("a column is a name, or an object with name and type")
	case v.Get("combineFields").Exists():
		return errors.New("combineFields is not supported; use primaryKeyInfo")
	}
	*c = Column{Name: v.Get("name").String(), Type: strings.ToLower(v.Get("type").Str), Format: v.Get("format").Str,
		Timezone: v.Get("timezone").Str, Origin: v.Get("origin").Bool(), Array: v.Get("array").Bool(),
		DstArray: v.Get("dstArray").Bool(), JSONArray: v.Get("json_array").Bool(), Mapping: object{}}
	for key, value := range v.Map() {
		switch key {
		case "mapping", "other_params":
			for name, parameter := range value.Map() {
				c.Mapping[name] = parameter.Value()
			}
		case "analyzer", "norms", "index_options", "doc_values", "eager_global_ordinals", "ignore_above", "fields", "dynamic":
			c.Mapping[key] = value.Value()
		case "dstFormat":
			if c.Origin {
				c.Format = value.Str
			}
		case "index": // a number is the place of the column
			if value.IsBool() {
				c.Mapping[key] = value.Value()
			}
		}
	}
	return nil
}

func (c Column) validate() error {
	if c.Name == "" {
		return errors.New("the column has no name")
	}
	if _, err := fieldTypeNamed(c.Type); err != nil && c.role() == "" {
		return err
	}
	if !c.readsDates() {
		return nil
	}
	_, err := c.zone(time.UTC)
	return err
}

// role returns the metadata field that the column fills; "" for a field of the document.
func (c Column) role() string {
	for _, role := range []string{metaID, metaRouting, metaVersion, metaSource} {
		if c.Name == role || "_"+c.Type == role {
			return role
		}
	}
	return ""
}

// readsDates says that texts and numbers of the column are read as dates with its format.
func (c Column) readsDates() bool { return c.Type == "date" && c.Format != "" && !c.Origin && !c.Array }

// dateInput returns the alternatives of the column's format. all says that weft knows each of them.
func (c Column) dateInput() (formats dateFormats, all bool) {
	alternatives := strings.Split(c.Format, "||")
	for i, name := range alternatives {
		if strings.HasPrefix(name, "yyyy-MM-dd'T'HH:mm:ss") && strings.ContainsAny(name[len(name)-1:], "ZX") {
			alternatives[i] = "iso8601"
		}
	}
	formats, all = parseDateFormats(strings.Join(alternatives, "||"))
	if pattern, err := textfile.NewDatePattern(c.Format); !all && err == nil { // such as yyyyMM, which no field has
		return dateFormats{{pattern: pattern}}, true
	}
	return formats, all
}

// zone returns the column's own time zone, or else that of the job.
func (c Column) zone(job *time.Location) (*time.Location, error) {
	if c.Type != "date" || c.Timezone == "" || c.Origin {
		return job, nil
	}
	if offset, err := time.Parse("-07:00", c.Timezone); err == nil {
		_, seconds := offset.Zone()
		return time.FixedZone(c.Timezone, seconds), nil
	}
	return time.LoadLocation(c.Timezone)
}
