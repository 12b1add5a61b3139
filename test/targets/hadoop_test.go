package targets

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// teamFolder makes a folder in which both users may create tables.
func (c *secureCluster) teamFolder(t *testing.T, name string) string {
	folder := "/data/" + name
	must(t, c.hadoop.Mkdir(t.Context(), folder, firstUser, "775"))
	must(t, c.hadoop.SetGroup(t.Context(), folder, "users"))
	return folder
}

func inHDFS(t *testing.T, s *site) schema {
	h, parent := s.newFolderOnHDFS(t)
	return func(table string) *place {
		folder := parent + "/" + table
		files := compare.WebHDFS{Base: h.ActiveNNWeb(), Path: folder, User: h.Superuser()}
		return &place{url: "hdfs://" + folder, flags: []string{"--format=csv"}, env: h.ClientEnv(),
			read:       func() ([]row, error) { return readFolder(t.Context(), files, "csv") },
			list:       func() ([]string, error) { return h.List(t.Context(), parent) },
			drop:       func() error { return h.Remove(t.Context(), folder) },
			loseLedger: func() error { return h.Remove(t.Context(), ledgerBeside(folder)) }}
	}
}

// newFolderOnHDFS returns the Hadoop of the site, and a path that no other test has.
func (s *site) newFolderOnHDFS(t *testing.T) (*cluster.Hadoop, string) {
	if s.secure != nil {
		return s.secure.hadoop.Hadoop, s.secure.teamFolder(t, newName())
	}
	return server(t, "HDFS", func(ctx context.Context) (*cluster.Hadoop, error) {
		return cluster.StartHadoop(ctx, cluster.HadoopOptions{HDFSOnly: true})
	}), "/tmp/" + newName()
}

// hive returns the Hive of the site.
func (s *site) hive(t *testing.T) *cluster.Hive {
	if s.secure != nil {
		return s.secure.hive
	}
	return dbrig.Shared.Hive(t, cluster.Hive4)
}

// inHive lets HiveServer2 read the tables.
func inHive(flags ...string) func(*testing.T, *site) schema {
	return func(t *testing.T, s *site) schema {
		hive, database, flags := s.hive(t), newName(), flags
		var url string
		if s.secure != nil {
			url = "hive://" + database
			dbrig.Must(hive.Query(t.Context(), fmt.Sprintf("CREATE DATABASE %s LOCATION '%s'", database, s.secure.teamFolder(t, database))))(t)
		} else {
			dbrig.Must(hive.Query(t.Context(), "CREATE DATABASE "+database))(t)
			url = "hive://" + hive.MetastoreAddr + "/" + database
			flags = append([]string{"--writer=jdbcUrl=" + hive.JDBCURL()}, flags...)
		}
		return func(table string) *place {
			name := database + "." + table
			set := "ALTER TABLE " + name + " SET TBLPROPERTIES "
			purge, keep := set+"('external.table.purge' = 'true')", []string{}
			if hive.Version == cluster.Hive2 { // it removes only the files of a managed table
				purge, keep = set+"('EXTERNAL' = 'FALSE')", []string{set + "('EXTERNAL' = 'TRUE')"}
			}
			return &place{url: url + "/" + table, flags: flags,
				read: func() ([]row, error) { return unlessMissing(readHive(t.Context(), hive, name)) },
				loseLedger: func() error {
					described, err := hive.Query(t.Context(), "DESCRIBE FORMATTED "+name)
					for _, line := range described {
						if strings.HasPrefix(line[0], "Location:") {
							_, err = hive.Query(t.Context(), "dfs -rm -r -skipTrash "+ledgerBeside(strings.TrimSpace(line[1])))
						}
					}
					return err
				},
				list: func() ([]string, error) {
					tables, err := hive.Query(t.Context(), "SHOW TABLES IN "+database)
					return slices.Concat(tables...), err
				},
				dropDay: func(day string) error {
					drop := "ALTER TABLE " + name + " DROP PARTITION (" + dayColumn + " = '" + day + "')"
					_, err := hive.Query(t.Context(), append([]string{purge, drop}, keep...)...)
					return err
				},
				drop: func() error {
					_, err := hive.Query(t.Context(), purge, "DROP TABLE "+name)
					return err
				}}
		}
	}
}

func readHive(ctx context.Context, hive *cluster.Hive, table string) (rows []row, _ error) {
	described, err := hive.Query(ctx, "DESCRIBE "+table)
	if err != nil {
		return nil, err
	}
	if end := slices.IndexFunc(described, func(c []string) bool { return c[0] == "" }); end >= 0 { // the partition keys follow again
		described = described[:end]
	}
	var selected []string
	for _, c := range described {
		if strings.HasPrefix(c[1], "array") { // the server sends it as JSON
			selected = append(selected, "`"+c[0]+"`")
		} else {
			selected = append(selected, "CAST(`"+c[0]+"` AS string)")
		}
	}
	found, err := hive.Values(ctx, "SELECT "+strings.Join(selected, ", ")+" FROM "+table)
	for _, values := range found {
		r := row{}
		for i, value := range values {
			if value != nil {
				r[described[i][0]] = *value
			}
		}
		rows = append(rows, r)
	}
	return rows, err
}

func inIceberg(t *testing.T, _ *site) schema {
	catalog, database := server(t, "Iceberg", cluster.BorrowIceberg), newName()
	return func(name string) *place { return icebergTable(t, catalog, database, name) }
}

// icebergTable lets the Java library read the table.
func icebergTable(t *testing.T, catalog *cluster.Iceberg, database, name string) *place {
	table, url := database+"."+name, "iceberg+"+catalog.URL+"/"+database
	return &place{url: url + "/" + name,
		read: func() (rows []row, _ error) {
			columns, err := catalog.Script(t.Context(), table, "columns")
			if len(columns) == 0 {
				return nil, err
			}
			names := gjson.Parse(columns[0]).Array()
			lines, err := catalog.Rows(t.Context(), table)
			for _, line := range lines {
				var members []string
				for i, value := range gjson.Parse(line).Array() {
					members = append(members, names[i].Raw+":"+value.Raw)
				}
				rows = append(rows, rowOfJSON("{"+strings.Join(members, ",")+"}"))
			}
			return rows, err
		},
		list: func() ([]string, error) { return lookAt(t, url), nil },
		loseLedger: func() error {
			location, err := catalog.Script(t.Context(), table, "location")
			if len(location) == 0 {
				return err
			}
			return os.RemoveAll(strings.TrimPrefix(location[0], "file:") + "/.weft-ledger")
		},
		drop: func() error {
			_, err := catalog.Script(t.Context(), table, "clear")
			return err
		}}
}

func inHBase(t *testing.T, _ *site) schema {
	hbase := server(t, "HBase", func(ctx context.Context) (*cluster.HBase, error) {
		// With a login of Kerberos, weft gives that name to HBase, and not the name of the user who has started the server.
		h, err := cluster.StartHBase(ctx, cluster.HBaseOptions{Site: map[string]string{"hbase.superuser": firstUser + "," + secondUser}})
		if err != nil {
			return nil, err
		}
		return h, h.CreateLedger(ctx, "shop")
	})
	return func(name string) *place { return hbaseTable(t, hbase, name) }
}

// hbaseTable lets the Java client read the newest version of each cell.
func hbaseTable(t *testing.T, hbase *cluster.HBase, name string) *place {
	table := dbrig.Must(hbase.CreateTable(t.Context(), "shop:"+name))(t)
	return &place{url: "hbase://" + hbase.Quorum + "/shop/" + name, flags: []string{"--writer=family=a"},
		read: func() (rows []row, _ error) {
			cells, err := table.Cells(t.Context(), "")
			for i, cell := range cells {
				isNewRow := i == 0 || cells[i-1].Row != cell.Row
				if isNewRow {
					rows = append(rows, row{})
				}
				if isNewRow || cells[i-1].Column != cell.Column {
					rows[len(rows)-1][strings.TrimPrefix(cell.Column, "a:")] = cell.Value
				}
			}
			return rows, err
		},
		list: func() ([]string, error) { return lookAt(t, "hbase://"+hbase.Quorum+"/shop"), nil },
		drop: func() error { return table.Truncate(t.Context()) }}
}

// lookAt returns the words of weft look, for a server whose test client cannot list tables.
func lookAt(t *testing.T, url string) []string {
	got := dbrig.NewUser(t, nil).Start("look", url).Wait(t) // it fails for a namespace without tables
	return strings.Fields(got.Stdout)
}
