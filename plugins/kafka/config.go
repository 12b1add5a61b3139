package kafka

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of Connection.Format.
const formatJSON, formatText, formatAvro, formatDebezium = "json", "text", "avro", "debezium"

// The values of ReaderConfig.Changes, beside formatDebezium.
const changesByKey, changesOfCanal = "keys", "canal"

// The values of Connection.Decimals.
const preciseDecimals, stringDecimals = "precise", "string"

// Connection has the settings that reader and writer share.
type Connection struct {
	Brokers        []string       `json:"brokers" level:"required" doc:"Some brokers of the cluster, each as host:9092."`
	Topic          string         `json:"topic" level:"required" doc:"The name of the topic."`
	Format         string         `json:"format" values:"json,text,avro" values.writer:"json,text,avro,debezium" doc:"How the value of a record holds its fields: as a JSON object, as delimited text, or as Avro with a schema registry. debezium writes a history as the JSON of Debezium."`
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

	Registry         string         `json:"registry" when:"format=avro" doc:"The URL of the schema registry, such as http://registry:8081."`
	RegistryUsername string         `json:"registryUsername" when:"format=avro" level:"advanced" doc:"The user of the schema registry."`
	RegistryPassword plugins.Secret `json:"registryPassword" when:"format=avro" level:"advanced" doc:"The password of that user."`
	Decimals         string         `json:"decimals" values:"precise,string" level:"advanced" doc:"How the JSON of Debezium has decimals, as its decimal.handling.mode. A reader needs it only for records without schemas. A writer takes precise by default."`

	BrokerList string            `json:"brokerList" level:"old" doc:"The brokers, separated by commas."`
	Properties map[string]string `json:"properties" level:"old" doc:"The properties of Java's client."`

	dialect plugins.Dialect
}

func defaultConnection() Connection {
	return Connection{Format: formatJSON, FieldDelimiter: ",", NullFormat: `\N`, Mechanism: mechanismSHA512, ServiceName: "kafka"}
}

func (c *Connection) subject() string { return "topic " + c.Topic }

var topicName = lazyregexp.New(`^[\w.-]{1,249}$`)

var registryURL = lazyregexp.New(`^https?://[^/@?#\s]+(/[^?#\s]*)?$`)

func (c *Connection) validate() (f fault.Findings) {
	f.Refuse(len(c.Brokers) == 0 || strings.ContainsAny(strings.Join(c.Brokers, ""), "/@,"), "brokers", "brokers is no list of hosts with ports", `write ["host:9092"]`)
	f.Advise(!topicName().MatchString(c.Topic), "topic", "a topic has a name of 1 to 249 letters, digits, dots, - and _", remedy.Hint("%s chooses another", remedy.As))
	f.Refuse(c.FieldDelimiter == "", "fieldDelimiter", "fieldDelimiter is empty", "")
	f.Refuse(!c.TLS && !strings.HasPrefix(c.Registry, "https://") && c.CA+c.Cert != "", "tls", "ca and cert need tls", "begin the URL with kafka+tls://")
	f.OneOf("format", c.Format, formatJSON, formatText, formatAvro, formatDebezium)
	f.OneOf("decimals", cmp.Or(c.Decimals, preciseDecimals), preciseDecimals, stringDecimals)
	f.Refuse(c.Format == formatAvro && !registryURL().MatchString(c.Registry), "registry", "the format avro needs the URL of a schema registry, without a user",
		"set registry to a URL such as http://registry:8081; registryUsername names the user")
	f.Refuse(c.Format != formatAvro && c.Registry != "", "format", "only the format avro has a registry", "set format to avro")
	f.OneOf("mechanism", c.Mechanism, mechanismSHA512, mechanismSHA256, mechanismPlain, mechanismKerberos)
	return f
}

// ReaderConfig has the settings of the reader.
type ReaderConfig struct {
	Connection
	Column        []Column       `json:"column" type:"list of strings or objects" doc:"The fields of the value, and parts of the record such as _key. Default: the fields of its schema, or else all parts."`
	Changes       string         `json:"changes" values:"keys,debezium,canal" doc:"Says that the records change rows: each replaces the row of its key, or is the JSON of Debezium or Canal. The reader then delivers the rows that they leave."`
	Key           []string       `json:"key" level:"advanced" doc:"The columns by which changes find their rows. Default: the key that the records name, or else _key."`
	SourceTable   string         `json:"sourceTable" when:"changes=debezium,canal" doc:"The table whose changes are read, as DATABASE.TABLE. It may have the wildcards * and ?."`
	SpecialValue  string         `json:"specialValue" when:"changes=keys,debezium,canal" level:"advanced" values:"error,null" doc:"How infinite dates and times, and NaN and infinity in decimals, are read: as a dirty row or as NULL. By default a sync into PostgreSQL keeps them, and elsewhere the row is dirty."`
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
	Type string `json:"type" doc:"The type of the field, by default that of the schema, or else string. A value of another type makes the row dirty."`
}

// UnmarshalJSON implements json.Unmarshaler. A column can be a bare name.
func (c *Column) UnmarshalJSON(data []byte) error {
	if jobsetting.FirstByte(data) == '"' {
		return json.Unmarshal(data, &c.Name)
	}
	type object Column
	in := json.NewDecoder(bytes.NewReader(data))
	in.DisallowUnknownFields()
	if in.Decode((*object)(c)) != nil {
		return errors.New("a column is a name, or an object with the texts name and type")
	}
	return nil
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	f := append(c.adoptOldKeys(), c.validate()...)
	_, err := c.columns(nil)
	f.Refuse(err != nil, "column", fmt.Sprint(err), "")
	f.Refuse(c.IncreColumn == "" && c.PositionName != "", "positionName", "only an incremental job stores offsets", `add "increColumn": "offset"`)
	f.OneOf("tombstones", c.Tombstones, "keep", "skip")
	f.OneOf("increColumn", cmp.Or(c.IncreColumn, "offset"), "offset", offsetColumn)
	f.OneOf("reread", cmp.Or(string(c.Reread), "all"), "window", "all", "nothing")
	f.Refuse(c.Format == formatDebezium, "format", "the format debezium is one of the writer", "set changes to debezium instead")
	return append(f, c.validateChanges()...)
}

func (c *ReaderConfig) validateChanges() (f fault.Findings) {
	f.OneOf("changes", cmp.Or(c.Changes, changesByKey), changesByKey, formatDebezium, changesOfCanal)
	f.Refuse(c.Changes == "" && c.Key != nil, "key", "only a topic of changes has a key", "set changes to keys")
	f.OneOf("specialValue", cmp.Or(c.SpecialValue, specialError), specialError, specialNull)
	f.Refuse(c.Changes == "" && c.SpecialValue != "", "specialValue", "only a topic of changes has this setting", "remove it")
	f.Refuse(c.Changes != formatDebezium && c.Decimals != "", "decimals", "only the JSON of Debezium has this setting", "remove it")
	f.Refuse(!c.hasRowsOfTables() && c.SourceTable != "", "sourceTable", "only the records of Debezium and Canal name their table", "remove it")
	if c.Changes == "" {
		return f
	}
	_, badPattern := path.Match(c.SourceTable, "")
	f.Refuse((c.Changes == changesOfCanal || c.SourceTable != "") && (badPattern != nil || !strings.Contains(c.SourceTable, ".")), "sourceTable",
		"the topic may have the changes of many tables", "set sourceTable to DATABASE.TABLE")
	f.Refuse(c.Changes != changesByKey && c.Format != formatJSON, "format", "weft reads the changes of Debezium and Canal only as JSON", "remove format")
	f.Advise(c.IncreColumn != "" || c.StartLocation == "latest" || c.Tombstones == "skip", "changes", "the rows of a topic of changes come from all of its records",
		remedy.Hint("remove increColumn, tombstones and the startLocation latest. A sync with %s reads only new changes", remedy.By.To("log")))
	return f
}

// hasRowsOfTables reports whether each column is one of a database, even with a name such as _timestamp.
func (c *ReaderConfig) hasRowsOfTables() bool {
	return c.Changes == formatDebezium || c.Changes == changesOfCanal
}

// columns returns those that the job lists. One without a type has that of a known column with its name.
func (c *ReaderConfig) columns(known []plugins.Column) (list []plugins.Column, _ error) {
	if !c.hasRowsOfTables() {
		known = slices.Concat(known, recordColumns(plugins.KindString))
	}
	for _, field := range c.Column {
		if indexOf(list, field.Name) >= 0 {
			return nil, errors.New("each column needs the name of another field")
		}
		column, err := fieldpath.Column(field.Name, field.Type)
		if err != nil {
			return nil, err
		}
		if i := indexOf(known, field.Name); field.Type == "" && i >= 0 {
			column = known[i]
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
	LedgerTopic        string   `json:"ledgerTopic" level:"advanced" doc:"The compacted topic in which weft records its loads. Default: _weft.TOPIC.ledger. Several jobs may share it."`
	Schemas            bool     `json:"schemas" when:"format=debezium" level:"advanced" doc:"Puts the schema into each key and value, as schemas.enable of Kafka Connect does."`
	NestedJSON         bool     `json:"nestedJson" when:"format!=text" level:"advanced" doc:"Writes the arrays of PostgreSQL as lists, and not as strings."`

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
	f.OneOf("compress", c.Compress, slices.Sorted(maps.Keys(codecs))...)
	within := func(key string, value, lowest, highest int) {
		f.Refuse(value < lowest || value > highest, key, fmt.Sprintf("%d is not between %d and %d", value, lowest, highest), "")
	}
	f.Refuse(c.Format != formatDebezium && c.Decimals != "", "decimals", "only the JSON of Debezium has this setting", "remove it")
	f.Refuse(c.NestedJSON && (c.Format == formatText || c.isOld()), "nestedJson", "these records have no lists", "remove it")
	within("partitions", c.Partitions, 0, 10000)
	within("maxMessageBytes", c.MaxMessageBytes, 1<<10, 64<<20)
	within("transactionTimeout", c.TransactionTimeout, 1, 86400)
	return f
}
