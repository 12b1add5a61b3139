// Package sqlconn parses the connection settings of SQL readers and writers: servers, tables and
// queries (in the long form of FlinkX and DataX or the short native form), columns and JDBC URLs. It
// also classifies errors and reads rows of the catalog. Each plugin makes its own connections; a
// Buffer holds received bytes until they are decoded.
//
// System and Parameters describe one database. A plugin embeds Servers in its settings:
//
//	type Config struct {
//		sqlconn.Servers
//		// ... what only this database has
//	}
//
//	endpoints, found := c.Endpoints(system, "", "")
//	conn, err := sqlconn.Connect(ctx, endpoints[0], func(t sqlconn.Target, address string) (*connection, error) {
//		login, err := c.Login(system, endpoints[0], t, address)
//		...
//	})
package sqlconn
