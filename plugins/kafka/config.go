package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of Connection.Format.
const formatJSON, formatText = "json", "text"

// Connection has the settings that reader and writer share.
type Connection struct {
	Brokers        []string       `json:"brokers" level:"required" doc:"Some brokers of the cluster, each as host:9092."`
	Topic          string         `json:"topic" level:"required" doc:"The name of the topic."`
	Format         string         `json:"format" values:"json,text" doc:"How the value of a record holds its fields: as a JSON object, or as delimited text."`
	FieldDelimiter string         `json:"fieldDelimiter" when:"format=text" doc:"The text between the fields."`
	NullFormat     string         `json:"nullFormat" when:"format=text" level:"advanced" doc:"The text that stands for NULL."`
	TLS            bool           `json:"tls" doc:"Encrypts the connections, and checks the certificates of the brokers."`
	CA             string         `json:"ca" level:"advanced" doc:"A PEM file with the authorities that may sign the server's certificate. Default: those of the system."`
	Cert           string         `json:"cert" level:"advanced" doc:"A PEM file with the client's certificate."`
	CertKey        string         `json:"certKey" level:"advanced" doc:"A PEM file with the private key of cert."`
	Mechanism      string         `json:"mechanism" values:"SCRAM-SHA-512,SCRAM-SHA-256,PLAIN,GSSAPI" doc:"How the user logs in. GSSAPI is Kerberos."`
	Username       string         `json:"username" doc:"The user, or the Kerberos principal. Without it, GSSAPI takes the ticket of kinit."`
	Password       plugins.Secret `json:"password" doc:"The user's password. Write ${env:NAME}, file:/path or ${secret:ALIAS} to keep it out of the job file."`
	Keytab         string         `json:"keytab" when:"mechanism=GSSAPI" level:"advanced" doc:"The keytab of the principal. It must be on every machine of the run."`
	ServiceName    string         `json:"serviceName" when:"mechanism=GSSAPI" level:"advanced" doc:"The first part of the brokers' principals."`

	BrokerList string            `json:"brokerList" level:"old" doc:"The brokers, separated by commas."`
	Properties map[string]string `json:"properties" level:"old" doc:"The properties of Java's client."`

	dialect plugins.Dialect
}

func defaultConnection() Connection {
	return Connection{Format: formatJSON, FieldDelimiter: ",", NullFormat: `\N`, Mechanism: mechanismSHA512, ServiceName: "kafka"}
}

func (c *Connection) subject() string { return "topic " + c.Topic }

// findings collects what is wrong with the settings.
type findings []plugins.Finding

func (f *findings) refuse(isWrong bool, key, text, hint string) {
	if isWrong {
		*f = append(*f, plugins.Misconfigured(key, text, hint))
	}
}

func (f *findings) oneOf(key, value string, values ...string) {
	f.refuse(!slices.Contains(values, value), key, fmt.Sprintf("%q is none of %s", value, strings.Join(values, ", ")), "")
}

var topicName = lazyregexp.New(`^[\w.-]{1,249}$`)

func (c *Connection) validate() (f findings) {
	f.refuse(len(c.Brokers) == 0 || strings.ContainsAny(strings.Join(c.Brokers, ""), "/@,"), "brokers", "brokers is no list of hosts with ports", `write ["host:9092"]`)
	f.refuse(!topicName().MatchString(c.Topic), "topic", "a topic has a name of 1 to 249 letters, digits, dots, - and _", "--as chooses another")
	f.refuse(c.FieldDelimiter == "", "fieldDelimiter", "fieldDelimiter is empty", "")
	f.refuse(!c.TLS && c.CA+c.Cert != "", "tls", "ca and cert need tls", "begin the URL with kafka+tls://")
	f.oneOf("format", c.Format, formatJSON, formatText)
	f.oneOf("mechanism", c.Mechanism, mechanismSHA512, mechanismSHA256, mechanismPlain, mechanismKerberos)
	return f
}

// ReaderConfig has the settings of the reader.
type ReaderConfig struct {
	Connection
	Column        []Column       `json:"column" doc:"The fields of the value, and parts of the record such as _key. Default: all parts."`
	Tombstones    string         `json:"tombstones" level:"advanced" values:"keep,skip" doc:"What happens to a record without a value. keep makes its fields NULL."`
	OrderByTime   bool           `json:"orderByTime" level:"advanced" doc:"Reads all partitions as one split, and merges them by the times of their records."`
	IncreColumn   string         `json:"increColumn" values:"offset" also:"_offset" doc:"Makes the job incremental: each run continues at the offsets where the last one has ended."`
	StartLocation string         `json:"startLocation" doc:"Where reading starts if no offsets are stored: earliest, latest, or a time in the job's zone."`
	PositionName  string         `json:"positionName" level:"advanced" doc:"The name of the stored offsets. Runs with the same name continue each other."`
	Reread        plugins.Reread `json:"reread" level:"advanced" values:"window,all,nothing" doc:"Which records an incremental run reads again, because its writer removes their rows."`

	ConsumerSettings map[string]string `json:"consumerSettings" level:"old" doc:"The properties of Java's client."`
	Codec            string            `json:"codec" level:"old" doc:"Must be json if the job reads fields."`
}

// Column is a field that is read.
type Column struct {
	Name string `json:"name" doc:"The name of the field. Dots lead into nested documents."`
	Type string `json:"type" doc:"The type of the field, by default string. A value of another type makes the row dirty."`
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	f := append(c.adoptOldKeys(), c.validate()...)
	_, err := c.columns()
	f.refuse(err != nil, "column", fmt.Sprint(err), "")
	f.refuse(c.IncreColumn == "" && c.PositionName != "", "positionName", "only an incremental job stores offsets", `add "increColumn": "offset"`)
	f.oneOf("tombstones", c.Tombstones, "keep", "skip")
	f.oneOf("increColumn", cmp.Or(c.IncreColumn, "offset"), "offset", offsetColumn)
	f.oneOf("reread", cmp.Or(string(c.Reread), "all"), "window", "all", "nothing")
	return f
}

func (c *ReaderConfig) columns() (list []plugins.Column, _ error) {
	parts := recordColumns(plugins.KindString)
	for _, field := range c.Column {
		if field.Name == "" || field.Name == "*" || indexOf(list, field.Name) >= 0 {
			return nil, errors.New("each column needs the name of another field")
		}
		column, err := plugins.ParseType(cmp.Or(field.Type, "string"))
		if err != nil {
			return nil, fmt.Errorf("column %s: %w", field.Name, err)
		}
		if column.Name, column.Nullable = field.Name, true; field.Type == "" && isOfRecord(column) {
			column = parts[indexOf(parts, field.Name)]
		}
		list = append(list, column)
	}
	return list, nil
}

// WriterConfig has the settings of the writer.
type WriterConfig struct {
	Connection
	Key                []string `json:"key" doc:"The columns of a record's key. Default: the column _key, or else the primary key of the source."`
	Partitions         int      `json:"partitions" range:"0,10000" doc:"Creates a missing topic with so many partitions."`
	Compress           string   `json:"compress" level:"advanced" values:"snappy,lz4,zstd,gzip,none" doc:"The codec of the batches."`
	MaxMessageBytes    int      `json:"maxMessageBytes" level:"advanced" range:"1024,67108864" doc:"The largest batch. A row that needs more is dirty."`
	TransactionTimeout int      `json:"transactionTimeout" level:"advanced" range:"1,86400" doc:"Seconds after which the brokers abort an open unit."`

	ProducerSettings       map[string]string `json:"producerSettings" level:"old" doc:"The properties of Java's client."`
	Column                 []any             `json:"column" level:"old" doc:"The names of the fields in a job of Addax."`
	TableFields            []string          `json:"tableFields" level:"old" doc:"The names of the fields in a job of FlinkX."`
	PartitionAssignColumns []string          `json:"partitionAssignColumns" level:"old" doc:"The fields that choose the partition."`
	DataCompelOrder        bool              `json:"dataCompelOrder" level:"old" doc:"With recordsOf flinkx, sends records without a key to the first partition."`
	RecordsOf              string            `json:"recordsOf" level:"old" doc:"Whose records a job of FlinkX writes: flinkx or chunjun."`

	zone *time.Location
}

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	f := append(c.adoptOldKeys(), c.validate()...)
	f.oneOf("compress", c.Compress, slices.Sorted(maps.Keys(codecs))...)
	within := func(key string, value, lowest, highest int) {
		f.refuse(value < lowest || value > highest, key, fmt.Sprintf("%d is not between %d and %d", value, lowest, highest), "")
	}
	within("partitions", c.Partitions, 0, 10000)
	within("maxMessageBytes", c.MaxMessageBytes, 1<<10, 64<<20)
	within("transactionTimeout", c.TransactionTimeout, 1, 86400)
	return f
}
