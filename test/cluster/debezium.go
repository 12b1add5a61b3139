package cluster

import (
	"context"
	_ "embed"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

var (
	//go:embed debezium.xml
	debeziumPom string
	//go:embed DebeziumReader.java
	debeziumReader string
	//go:embed DebeziumRecords.java
	debeziumRecords string
)

// Debezium reads the log of one database with the embedded engine. Each table needs a column id of type bigint.
type Debezium struct {
	dir     string
	command []string
}

// NewDebezium stores the present position of a database in dir. system is mysql or postgresql; the latter needs the
// publication weft.
func NewDebezium(ctx context.Context, dir, system, address, database string) (*Debezium, error) {
	if err := refuseInShort("Debezium"); err != nil {
		return nil, err
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	settings := props{
		"name": "peer", "topic.prefix": "peer", "snapshot.mode": "no_data", "tombstones.on.delete": "false", "poll.interval.ms": "50",
		"database.hostname": host, "database.port": port, "database.user": DatabaseUser, "database.password": DatabasePassword,
		"offset.storage.file.filename": filepath.Join(dir, "offsets"), "offset.flush.interval.ms": "0", "errors.max.retries": "0",
	}
	connectors := map[string]props{
		"mysql": {
			"connector.class": "io.debezium.connector.mysql.MySqlConnector", "database.include.list": database, "database.server.id": "78",
			"database.ssl.mode": "disabled", "driver.allowPublicKeyRetrieval": "true", "include.schema.changes": "false",
			"schema.history.internal":               "io.debezium.storage.file.history.FileSchemaHistory",
			"schema.history.internal.file.filename": filepath.Join(dir, "schemas"),
		},
		"postgresql": {
			"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "database.dbname": database, "database.sslmode": "disable",
			"plugin.name": "pgoutput", "slot.name": "debezium_" + database, "publication.name": "weft", "publication.autocreate.mode": "disabled",
			"message.prefix.exclude.list": "weft", // each run of weft logs such a message
		},
	}
	file := filepath.Join(dir, "debezium.properties")
	if err := os.WriteFile(file, []byte(settings.with(connectors[system]).lines()), 0o600); err != nil {
		return nil, err
	}
	java, err := JavaProgram(ctx, debeziumPom, "DebeziumReader", debeziumReader)
	if err != nil {
		return nil, err
	}
	d := &Debezium{dir: dir, command: append(java, file)}
	return d, d.run(ctx, "none")
}

func (d *Debezium) run(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, readyLimit)
	defer cancel()
	_, err := commandOutput(ctx, d.dir, os.Environ(), slices.Concat(d.command[:1], quickStartFlags(), d.command[1:], args)...)
	return err
}

// Changes returns the next changes, up to the insert of a row. Each has these fields, separated by "|": the transaction,
// the microseconds of its commit, the table, the operation (c, u or d), and the values. Bytes and doubles are hexadecimal.
func (d *Debezium) Changes(ctx context.Context, lastID int64) ([]string, error) {
	output := filepath.Join(d.dir, "changes")
	if err := d.run(ctx, strconv.FormatInt(lastID, 10), output); err != nil {
		return nil, err
	}
	text, err := os.ReadFile(output)
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n"), err
}

// DebeziumRecord is what Kafka Connect would send. A missing key or value is nil.
type DebeziumRecord struct {
	Topic      string
	Key, Value []byte
	// Headers has the name and the value of each.
	Headers [][2]string
}

// Records returns the next changes as JSON, up to one that has a text. They include tombstones and truncates.
func (d *Debezium) Records(ctx context.Context, lastText string, hasSchemas bool) (records []DebeziumRecord, _ error) {
	java, err := JavaProgram(ctx, debeziumPom, "DebeziumRecords", debeziumRecords)
	if err != nil {
		return nil, err
	}
	output, other := filepath.Join(d.dir, "records"), Debezium{dir: d.dir, command: append(java, d.command[len(d.command)-1])}
	if err := other.run(ctx, lastText, output, strconv.FormatBool(hasSchemas)); err != nil {
		return nil, err
	}
	text, err := os.ReadFile(output)
	for line := range strings.Lines(string(text)) {
		parts := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		record := DebeziumRecord{Topic: parts[0], Key: append([]byte(nil), parts[1]...), Value: append([]byte(nil), parts[2]...)}
		for header := range slices.Chunk(parts[3:], 2) {
			record.Headers = append(record.Headers, [2]string(header))
		}
		records = append(records, record)
	}
	return records, err
}

// BenchmarkCommand returns a command that reads like Changes, and drops the changes. It has the optimising compiler.
func (d *Debezium) BenchmarkCommand(lastID int64) []string {
	command := slices.DeleteFunc(slices.Clone(d.command), func(arg string) bool { return strings.HasPrefix(arg, "-XX:TieredStopAtLevel") })
	return append(command, strconv.FormatInt(lastID, 10))
}
