package plugins

// Traits are facts about a system that hold for all its jobs. The engine asks them in place of the name of a plugin.
type Traits struct {
	// IsSQLDatabase says that its tables have foreign keys, and that a query for a few rows is cheap.
	IsSQLDatabase bool
	// SQLDialect is the dialect in which the engine writes the statements that it advises. It may be empty.
	SQLDialect SQLDialect
	// HasSubsets says that its reader understands the SQL with which the setting subset follows foreign keys.
	HasSubsets bool
	// CopiesSchema says that createWith schema copies all objects between two databases of this system.
	CopiesSchema bool
	// SetsSessionZone says that its reader and its writer obey Setup.SessionZone.
	SetsSessionZone bool
	// SpellsSpecialValues says that its writer stores infinity and NaN as these words in a column of texts.
	SpellsSpecialValues bool
	// SpecialValuesOf names another plugin whose writer can store the special values that this reader delivers.
	SpecialValuesOf string
	// MayUseObjectStores says that a job may need an object store whose URL is not in its settings. The nodes of a cluster
	// then get the user's keys for such stores.
	MayUseObjectStores bool
	// PartValues says that its writer can load one Part of a target, and where the values of that Part are.
	PartValues PartPlace
	// Services returns the servers of Hadoop that a reader or a writer calls, beside the file systems that its settings
	// name. A run on a cluster with Kerberos gets a token for each. settings are the JSON of the job. It may be nil.
	Services func(settings []byte) []Service
}

// SQLDialect is a dialect that the engine knows.
type SQLDialect string

// The dialects of SQL.
const (
	SQLOfMySQL      SQLDialect = "MySQL"
	SQLOfPostgreSQL SQLDialect = "PostgreSQL"
)

// Service is a server of Hadoop that gives out tokens.
type Service struct {
	Kind ServiceKind
	// Address is as the job has it. It is empty for the server that the site's configuration names.
	Address string
	// Settings overrule the site's configuration, as the key hadoopConfig of a job does.
	Settings map[string]string
}

// ServiceKind is a kind of server.
type ServiceKind string

// The kinds of servers.
const (
	// ServiceMetastore is the metastore of Hive. Its address is a list such as thrift://a:9083,thrift://b:9083.
	ServiceMetastore ServiceKind = "metastore"
	// ServiceHiveServer is HiveServer2. Its address is a JDBC URL.
	ServiceHiveServer ServiceKind = "hiveserver"
	// ServiceHBase has no address, because its Settings name the quorum. The run gets no token for the HDFS that they name.
	ServiceHBase ServiceKind = "hbase"
)
