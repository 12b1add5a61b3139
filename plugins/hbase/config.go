package hbase

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// Config has the settings that reader and writer share.
type Config struct {
	HBaseConfig  map[string]any `json:"hbaseConfig" doc:"Settings of hbase-site.xml, such as hbase.zookeeper.quorum. They override that file in HBASE_CONF_DIR or HADOOP_CONF_DIR."`
	Table        string         `json:"table" level:"required" doc:"table or namespace:table. The table and its families must exist."`
	Encoding     string         `json:"encoding" level:"advanced" default:"UTF-8" doc:"The character set of strings in cells, such as GBK."`
	Binary       bool           `json:"binary" doc:"Numbers and booleans are stored as Java's Bytes.toBytes does it, not as strings. A column can override it."`
	HaveKerberos bool           `json:"haveKerberos" weft:"ignored" doc:"hbase.security.authentication says whether HBase requires Kerberos"`
	Keytab       string         `json:"kerberosKeytabFilePath" level:"old" doc:"A keytab to log in with if the caller gives no credentials."`
	Principal    string         `json:"kerberosPrincipal" level:"old" doc:"The principal of that keytab. Default: its first."`

	dialect plugins.Dialect
	table   hbaseclient.Table
	charset textfile.Charset
}

// rowKeyName is the name of the column that is the row key.
const rowKeyName = "rowkey"

// modeNormal is the mode in which a row of the job is a row of HBase.
const modeNormal = "normal"

// isOld says that the job is one of FlinkX or DataX.
func (c *Config) isOld() bool {
	return c.dialect == plugins.DialectFlinkX || c.dialect == plugins.DialectDataX
}

func (c *Config) validate(f *fault.Findings) {
	var err error
	if c.table, err = hbaseclient.ParseTable(c.Table); c.Table == "" {
		err = errors.New("table is missing")
	}
	f.Check("table", err)
	c.charset, err = textfile.FindCharset(c.Encoding)
	f.Check("encoding", err)
	if digit, err := c.charset.Append(nil, []byte("0")); err != nil || string(digit) != "0" {
		f.Fail("encoding", "", "%s is not supported for cells: use a character set that contains ASCII, such as UTF-8 or GBK", c.charset)
	}
}

func columnKey(i int) string { return fmt.Sprintf("column[%d]", i) }

// Scalar is the text of a string, a number or a boolean in a job.
type Scalar string

// UnmarshalJSON implements json.Unmarshaler.
func (s *Scalar) UnmarshalJSON(data []byte) error {
	switch data[0] {
	case '"', 'n':
		return json.Unmarshal(data, (*string)(s))
	case '{', '[':
		return errors.New("a string or a number is expected")
	}
	*s = Scalar(data)
	return nil
}
