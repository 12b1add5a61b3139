package kafka

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of WriterConfig.RecordsOf.
const toolFlinkX, toolChunJun = "flinkx", "chunjun"

// DefaultsOf implements plugins.DialectConfig.
func (c *Connection) DefaultsOf(d plugins.Dialect) { c.dialect = d }

func (c *Connection) isOld() bool {
	return c.dialect == plugins.DialectDataX || c.dialect == plugins.DialectFlinkX
}

// harmlessProperties change no record, or concern the consumer group, which weft does not use.
const harmlessProperties = `acks retries retry.backoff.ms batch.size linger.ms buffer.memory client.id enable.idempotence max.block.ms
	max.in.flight.requests.per.connection request.timeout.ms delivery.timeout.ms metadata.max.age.ms connections.max.idle.ms
	send.buffer.bytes receive.buffer.bytes zookeeper.connect group.id auto.offset.reset enable.auto.commit auto.commit.enable
	auto.commit.interval.ms session.timeout.ms heartbeat.interval.ms max.poll.records max.poll.interval.ms fetch.min.bytes
	fetch.max.bytes fetch.max.wait.ms max.partition.fetch.bytes`

// adoptProperties fills the native settings from those of Java's client. It quotes no value, because some are secrets.
// adoptOwn reports whether the reader or writer has taken a property.
func (c *Connection) adoptProperties(key string, properties map[string]string, adoptOwn func(name, value string) bool) (f fault.Findings) {
	if f.Refuse(len(properties) > 0 && len(c.Properties) > 0, key, "the job also has properties", "remove one of them"); len(properties) == 0 {
		key, properties = "properties", c.Properties
	}
	f.Refuse(!c.isOld() && len(properties)+len(c.BrokerList) > 0, key, "only old jobs have brokerList and the properties of Java's client", "use brokers, tls and username")
	if list := cmp.Or(properties["bootstrap.servers"], c.BrokerList); list != "" {
		c.Brokers = strings.Fields(strings.ReplaceAll(list, ",", " "))
	}
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		switch value := strings.TrimSpace(properties[name]); name {
		case "bootstrap.servers", "sasl.mechanism", "sasl.jaas.config":
		case "sasl.kerberos.service.name":
			c.ServiceName = value
		case "security.protocol":
			value = strings.ToUpper(value)
			f.OneOf(key, value, "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")
			if c.TLS = c.TLS || strings.HasSuffix(value, "SSL"); strings.HasPrefix(value, "SASL") {
				c.Mechanism = cmp.Or(properties["sasl.mechanism"], mechanismKerberos)
				f.Refuse(!c.adoptLogin(properties["sasl.jaas.config"]), key, "weft finds no login that it understands in sasl.jaas.config",
					"remove it, and write username and password or keytab beside topic")
			}
		default:
			isText := strings.HasSuffix(name, "serializer") && strings.HasPrefix(value, "org.apache.kafka.common.serialization.String")
			isKnown := isText || slices.Contains(strings.Fields(harmlessProperties), name) || adoptOwn(name, value)
			f.Refuse(!isKnown, key, fmt.Sprintf("the property %s is not supported", name), "remove it. For Java's key stores, write ca, cert and certKey beside topic")
		}
	}
	return f
}

const jaasOptionPattern = `\s+(\w+)\s*=\s*(?:"([^"\\]*)"|'([^'\\]*)'|([\w$-]+))`

var (
	jaasOption = lazyregexp.New(jaasOptionPattern)
	jaasEntry  = lazyregexp.New(`^\s*[\w.]+\.(?:Plain|Scram|Krb5)LoginModule\s+required(?:` + jaasOptionPattern + `)*\s*;\s*$`)
)

// adoptLogin reports whether it has understood an entry of JAAS.
func (c *Connection) adoptLogin(entry string) bool {
	if entry == "" {
		return c.Username != "" || c.Mechanism == mechanismKerberos
	}
	if !jaasEntry().MatchString(entry) { // the settings are validated again when a reference has its value
		return strings.HasPrefix(entry, "${") || strings.HasPrefix(entry, "file:") || entry == plugins.SecretMask
	}
	for _, option := range jaasOption().FindAllStringSubmatch(entry, -1) {
		switch value := cmp.Or(option[2:]...); option[1] {
		case "username", "principal":
			c.Username = value
		case "password":
			c.Password = plugins.NewSecret(value)
		case "keyTab":
			c.Keytab = value
		case "serviceName":
			c.ServiceName = value
		case "useKeyTab", "storeKey", "useTicketCache", "renewTicket", "doNotPrompt", "refreshKrb5Config", "debug":
		default:
			return false
		}
	}
	return true
}

// adoptOldKeys may be repeated.
func (c *ReaderConfig) adoptOldKeys() fault.Findings {
	f := c.adoptProperties("consumerSettings", c.ConsumerSettings, func(name, value string) bool {
		return name == "isolation.level" && value == "read_committed"
	})
	if !c.isOld() {
		f.Refuse(c.Codec != "", "codec", "only jobs of FlinkX have codec", "use format")
		return f
	}
	f.Refuse(c.IncreColumn+c.StartLocation == "", "", "this reader waits for new records, but a run of weft ends at the last one",
		`add "increColumn": "offset", and repeat the job. Its first run reads the whole topic, unless startLocation is latest or a time`)
	f.Refuse(len(c.Column) == 0, "column", "column is missing", `list the fields, or write [{"name": "_value"}] for the whole value`)
	hasFields := slices.ContainsFunc(c.Column, func(field Column) bool { return !isOfRecord(plugins.Column{Name: field.Name}) })
	f.Refuse(c.dialect == plugins.DialectFlinkX && hasFields && c.Codec != formatJSON, "codec", "only the codec json has fields", `write "codec": "json"`)
	return f
}

// adoptOldKeys may be repeated.
func (c *WriterConfig) adoptOldKeys() fault.Findings {
	f := c.adoptProperties("producerSettings", c.ProducerSettings, c.adoptProducerProperty)
	hasFlinkXKeys := len(c.TableFields)+len(c.PartitionAssignColumns)+len(c.RecordsOf) > 0 || c.DataCompelOrder
	if !c.isOld() {
		f.Refuse(hasFlinkXKeys || len(c.Column) > 0, "", "only old jobs have column, tableFields, partitionAssignColumns, dataCompelOrder and recordsOf",
			"use key, and rename columns with a transform")
		return f
	}
	f.Refuse(c.Key != nil || c.Format != formatJSON, "", "an old job writes the records of its tool", "remove key and format")
	key, names := c.oldNames()
	f.Refuse(len(names) == 0 || slices.Contains(names, "*") || slices.Contains(names, ""), key, key+" must name the fields of a record", "list one name for each column of the reader")
	f.Refuse(len(slices.Compact(slices.Sorted(slices.Values(names)))) < len(names), key, "two fields have the same name", "rename one")
	if c.dialect == plugins.DialectFlinkX {
		f.Refuse(c.RecordsOf != toolFlinkX && c.RecordsOf != toolChunJun, "recordsOf", "FlinkX and ChunJun write different keys, times and NULLs for this job",
			`add "recordsOf": "flinkx" or "recordsOf": "chunjun"`)
		for _, name := range c.PartitionAssignColumns {
			f.Refuse(!slices.Contains(names, name), "partitionAssignColumns", fmt.Sprintf("tableFields has no %q", name), "")
		}
	}
	return f
}

func (c *WriterConfig) adoptProducerProperty(name, value string) bool {
	switch size, err := strconv.Atoi(value); {
	case name == "compression.type":
		c.Compress = value
	case name == "max.request.size" && err == nil:
		c.MaxMessageBytes = min(size, 64<<20)
	default:
		return false
	}
	return true
}

// oldNames returns the names of the fields, and the setting that has them. ChunJun ignores column.
func (c *WriterConfig) oldNames() (key string, names []string) {
	if c.dialect == plugins.DialectFlinkX {
		return "tableFields", c.TableFields
	}
	for _, entry := range c.Column {
		name, _ := entry.(string)
		names = append(names, name)
	}
	return "column", names
}
