package textfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
)

// ColumnSpec is one element of the setting column of plugins that read or write
// text files: a name, or an object. Numbers may be text and the other way round,
// as in real FlinkX and DataX jobs.
type ColumnSpec struct {
	// Name of the column; "*" alone stands for all.
	Name string `json:"name"`
	// Type is one of the plugin's types, or FlinkX's or DataX's name for one.
	Type string `json:"type"`
	// Index is the field's place in the line, from 0; -1 if not given.
	Index int `json:"index"`
	// Value, if not nil, is a constant that takes the place of the field.
	Value *string `json:"value"`
	// Format is a date pattern of Java's SimpleDateFormat.
	Format string `json:"format"`
	// IsPart takes the value from a folder name=value of the file's path.
	IsPart bool `json:"isPart"`
	// FromFile takes the value from the file that is read: its "name" or its "path".
	FromFile string `json:"fromFile"`
}

// Part returns the key of the part of the file's location that is the column's value, as
// filesource.Partition takes it; "" for other columns.
func (c ColumnSpec) Part() string {
	switch {
	case c.FromFile == "name":
		return fileformat.FileName
	case c.FromFile == "path":
		return fileformat.FilePath
	case c.IsPart:
		return c.Name
	}
	return ""
}

// UnmarshalJSON takes "name", 3 or {"name","type","index","value","format","isPart","fromFile"}.
func (c *ColumnSpec) UnmarshalJSON(data []byte) error {
	*c = ColumnSpec{Index: -1}
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	var value any
	if err := d.Decode(&value); err != nil {
		return err
	}
	switch v := value.(type) {
	case string:
		c.Name = v
		return nil
	case json.Number:
		return c.setIndex(v)
	case map[string]any:
		return c.fromObject(v)
	}
	return fmt.Errorf("a column is a name or an object of name, type, index, value and format, not %s", data)
}

func (c *ColumnSpec) fromObject(object map[string]any) error {
	c.Name, c.Type, c.Format = scalar(object["name"]), scalar(object["type"]), scalar(object["format"])
	if value, ok := object["value"]; ok && value != nil {
		text := scalar(value)
		c.Value = &text
	}
	c.IsPart = scalar(object["isPart"]) == "true"
	if c.FromFile = scalar(object["fromFile"]); c.FromFile != "" && c.FromFile != "name" && c.FromFile != "path" {
		return fmt.Errorf(`fromFile is "name" or "path", not %q`, c.FromFile)
	}
	if c.FromFile != "" && c.Value != nil {
		return errors.New("a column has either fromFile or value")
	}
	if index, ok := object["index"]; ok && scalar(index) != "" {
		return c.setIndex(json.Number(scalar(index)))
	}
	return nil
}

func (c *ColumnSpec) setIndex(n json.Number) error {
	f, err := strconv.ParseFloat(n.String(), 64)
	if err != nil || f != float64(int(f)) || f < -1 || f > maxFields {
		return fmt.Errorf("column index %q is no place in a line", n)
	}
	c.Index = int(f)
	return nil
}

// maxFields bounds the index of a column.
const maxFields = 100_000

// scalar returns the text of a string, number or boolean, else "".
func scalar(value any) string {
	switch v := value.(type) {
	case string:
		return v
	case json.Number:
		return v.String()
	case bool:
		return strconv.FormatBool(v)
	}
	return ""
}

// Constants returns the values of the columns that have one.
func Constants(columns []ColumnSpec) (values []string) {
	for _, c := range columns {
		if c.Value != nil {
			values = append(values, *c.Value)
		}
	}
	return values
}
