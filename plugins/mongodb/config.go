package mongodb

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// Connection has the settings that reader and writer share.
type Connection struct {
	Address    []string       `json:"address" weft:"alias=hostPorts" level:"required" doc:"Servers of MongoDB, each as host:27017."`
	Database   string         `json:"database" weft:"alias=dbName" level:"required" doc:"The database of the collection."`
	Collection string         `json:"collection" weft:"alias=collectionName" level:"required" doc:"The name of the collection."`
	Username   string         `json:"username" weft:"alias=userName" doc:"The user who logs in with SCRAM."`
	Password   plugins.Secret `json:"password" weft:"alias=userPassword" doc:"The user's password. Write ${env:NAME}, file:/path or ${secret:ALIAS} to keep it out of the job file."`
	AuthDB     string         `json:"authDb" doc:"The database that defines the user. Default: admin, and then the database of the collection."`
	TLS        bool           `json:"tls" doc:"Encrypts the connection, and checks the server's certificate with the authorities of the machine."`
	SRV        bool           `json:"srv" doc:"Looks the servers up in DNS, as for a URL with mongodb+srv. That also turns TLS on."`
	Parameters string         `json:"parameters" example:"replicaSet=rs0" doc:"The parameters of a URL of mongosh, such as replicaSet=rs0&tlsCAFile=/etc/ca.pem."`

	URL   string            `json:"url" level:"old" doc:"The servers, the login and the database as one URL, in jobs of FlinkX."`
	Addax []AddaxConnection `json:"connection" level:"old" doc:"The servers, the database and the collection, in jobs of Addax."`

	dialect plugins.Dialect
}

func defaultConnection() Connection {
	return Connection{dialect: plugins.DialectNative}
}

// DefaultsOf implements plugins.DialectConfig.
func (c *Connection) DefaultsOf(d plugins.Dialect) { c.dialect = d }

// Validate implements plugins.Config.
func (c *Connection) Validate() (found []plugins.Finding) {
	refuse := func(wrong bool, key, text, hint string) {
		if wrong {
			found = append(found, plugins.Misconfigured(key, text, hint))
		}
	}
	if found = c.adoptOldKeys(); found != nil {
		return found
	}
	refuse(len(c.Address) == 0, "address", "address is missing", `name a server: "address": ["host:27017"]`)
	refuse(strings.ContainsAny(strings.Join(c.Address, ""), "/@,?"), "address", "an address has more than a host and a port", "write each as host:27017")
	refuse(c.SRV && (len(c.Address) > 1 || strings.Contains(strings.Join(c.Address, ""), ":")), "srv", "srv takes one name without a port", "")
	_, err := parseParameters(c.Parameters)
	refuse(err != nil, "parameters", fmt.Sprint(err), "")
	refuse(c.Database == "", "database", "database is missing", "")
	refuse(c.Collection == "", "collection", "collection is missing", "")
	return found
}

func (c *Connection) namespace() string { return c.Database + "." + c.Collection }

// ReaderConfig has the settings of the reader.
type ReaderConfig struct {
	Connection
	Query  string   `json:"query" weft:"alias=filter" example:"{}" doc:"A filter for documents, as a text in Extended JSON."`
	Column []Column `json:"column" type:"list of strings or objects" doc:"The fields to read. Without it, a row has _id and the whole document."`
	// JSONFormat is empty unless the job has chosen.
	JSONFormat string `json:"jsonFormat" values:"relaxed,canonical" default:"relaxed" doc:"The form of Extended JSON. canonical keeps the type of each number. relaxed has plain numbers."`

	isInSync bool
}

// UseInSync implements job.SyncedSource. A mirror is no backup, so it needs no warning of how its numbers would come back.
func (c *ReaderConfig) UseInSync() { c.isInSync = true }

const canonical = "canonical"

// Column is a field that is read.
type Column struct {
	Name string `json:"name" doc:"The name of the field. Dots lead into nested documents, and numbers to the items of arrays."`
	Type string `json:"type" doc:"The type of the field, by default string, which takes every value. A value that another type cannot hold makes the row dirty."`

	Splitter string  `json:"splitter" level:"old" doc:"The text between the items of an array."`
	Value    *string `json:"value" level:"old" type:"string or number or boolean" doc:"The value for a missing field, or for a column without a name."`
}

// UnmarshalJSON implements json.Unmarshaler. A column can be a bare name.
func (c *Column) UnmarshalJSON(data []byte) error {
	if jobsetting.FirstByte(data) == '"' {
		return json.Unmarshal(data, &c.Name)
	}
	var object struct {
		Name, Type, Splitter string
		Value                *jobsetting.Text
	}
	if json.Unmarshal(data, &object) != nil {
		return errors.New("a column is a name, or an object with the texts name and type")
	}
	*c = Column{Name: object.Name, Type: object.Type, Splitter: object.Splitter, Value: (*string)(object.Value)}
	return nil
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	found := c.Connection.Validate()
	if _, err := c.filter(time.UTC); err != nil {
		found = append(found, plugins.Misconfigured("query", "query cannot be read: "+err.Error(),
			`write one document, such as {at: {$gte: ISODate("2026-01-01T00:00:00Z")}}`))
	}
	if !slices.Contains([]string{"", "relaxed", canonical}, c.JSONFormat) {
		found = append(found, plugins.Misconfigured("jsonFormat", fmt.Sprintf("%q is none of relaxed, canonical", c.JSONFormat), ""))
	}
	if c.tool() != native {
		return append(found, c.validateOldColumns()...)
	}
	if _, err := c.columns(); err != nil {
		found = append(found, plugins.Misconfigured("column", err.Error(), ""))
	}
	return found
}

func (c *ReaderConfig) filter(zone *time.Location) (bson.Raw, error) {
	var syntax shell
	if c.tool() != native {
		syntax.javaZone = zone
	}
	return syntax.parse(cmp.Or(c.Query, "{}"))
}

func (c *ReaderConfig) columns() (list []plugins.Column, _ error) {
	for _, field := range c.Column {
		if field.Splitter != "" || field.Value != nil {
			return nil, fmt.Errorf("column %s: only jobs of FlinkX and DataX have splitter and value", field.Name)
		}
		column, err := fieldpath.Column(field.Name, field.Type)
		if err != nil {
			return nil, err
		}
		if column.Kind == plugins.KindDatetime || column.Kind == plugins.KindTimestamp {
			column.Scale = 3 // the server keeps milliseconds
		}
		column.Length, column.IsUUID = 0, strings.EqualFold(field.Type, "uuid")
		list = append(list, column)
	}
	return list, nil
}
