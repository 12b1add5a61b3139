package cluster

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
)

var (
	//go:embed iceberg.xml
	icebergPom string
	//go:embed IcebergCatalog.java
	icebergCatalog string
	//go:embed spark.xml
	sparkPom string
	//go:embed SparkStatements.java
	sparkStatements string
	//go:embed pyiceberg.txt
	pyIcebergPackages []byte
)

// Iceberg is the REST catalogue of Iceberg's Java library, with tables on the local disk. It needs no login.
// The same process writes and reads tables for the tests.
type Iceberg struct {
	// URL is http://host:port.
	URL string
	box *sandbox
}

// StartIceberg starts a catalogue on loopback.
func StartIceberg(ctx context.Context) (_ *Iceberg, err error) {
	box, err := newSandbox("iceberg")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("start the Iceberg catalogue: %w", err), box.close())
		}
	}()
	port, err := box.ports.take()
	if err = errors.Join(err, box.mkdirs("log", "tmp")); err != nil {
		return nil, err
	}
	c := &Iceberg{URL: "http://" + addr(port), box: box}
	java, err := c.java(ctx, findJVM, icebergPom, "IcebergCatalog", icebergCatalog)
	if err != nil {
		return nil, err
	}
	p := box.newProcess("iceberg", append(java, box.dir, fmt.Sprint(port)), icebergEnv())
	if err := p.start(); err != nil {
		return nil, err
	}
	return c, Await(ctx, readyLimit, "the Iceberg catalogue", func(ctx context.Context) error {
		return errors.Join(p.alive(), getJSON(ctx, c.URL+"/v1/config", nil))
	})
}

func icebergEnv() []string {
	return []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=UTC", "SPARK_LOCAL_IP=127.0.0.1"}
}

func (c *Iceberg) java(ctx context.Context, find javaFinder, pom, class, source string) ([]string, error) {
	own := []string{"-Djava.io.tmpdir=" + c.box.path("tmp"), "-Dio.netty.tryReflectionSetAccessible=true",
		"--add-opens=java.base/sun.nio.ch=ALL-UNNAMED", "--add-opens=java.base/java.lang.invoke=ALL-UNNAMED",
		"--add-opens=java.base/sun.util.calendar=ALL-UNNAMED"}
	return javaProgram(ctx, find, pom, class, source, slices.Concat(quickStartFlags(), hiveOpens(), own)...)
}

// Rows lets the Java library read a table: database.table, or the location of a metadata file on HDFS or the local disk.
// Each row is a JSON array, such as [1,"a",null]. They are sorted as texts.
func (c *Iceberg) Rows(ctx context.Context, table string) ([]string, error) {
	rows, err := c.Script(ctx, table, "read")
	slices.Sort(rows)
	return rows, err
}

// Script lets the Java library work on a table, and returns the output. Each line is a command with arguments in JSON:
//
//	create 2, {"id!":"long","l":["int"],"m":["int","date"]}   a version, and fields: required, a list, a map
//	set "property", "value"
//	partition "bucket[4]", "id"
//	add "s.name", "int", 7            the initial default is optional
//	drop "name"
//	rename "name", "other"
//	promote "name", "long"
//	map                               sets the name mapping
//	rows [1,"a"], [2,"b"]             writes one file, in the partition of its first row
//	import "file:/f.orc", 2, "p=a"    takes a foreign file with two rows
//	positions 0, [1,2]                deletes from the script's first file; version 3 uses a deletion vector
//	equal 0, "id,v", {"id":1,"p":2}   writes an equality delete under the partition spec 0
//	commit "branch"                   commits these files; the default is main
//	clear                             removes all rows
//	tag "name", "snapshot"            creates or moves a tag. A snapshot is an id, a tag or a branch; the default is main
//	branch "name", "snapshot"
//	unname "name"                     drops a tag or a branch
//	rollback "snapshot"               makes any snapshot the current one
//	expire "snapshot"                 removes it; by default all snapshots that it can
//	snapshots                         prints their ids
//	read "snapshot"                   prints the rows
//	columns                           prints the names of the columns, as a JSON array; nothing for a missing table
//	appended                          prints the rows that an incremental append scan finds in the history of main
//	filters                           fails unless a filter for each value finds all its rows
func (c *Iceberg) Script(ctx context.Context, table, script string) (output []string, _ error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.URL+"/script?table="+url.QueryEscape(table), strings.NewReader(script))
	if err != nil {
		return nil, err
	}
	response, err := loopback.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && json.Unmarshal(body, &output) != nil {
		err = fmt.Errorf("the Java library fails on %s: %.1200s", table, body)
	}
	return output, err
}

// Spark runs statements in one new session. It returns the rows of each SELECT, with "|" between the values.
func (c *Iceberg) Spark(ctx context.Context, statements ...string) (rows []string, _ error) {
	java, err := c.java(ctx, java17, sparkPom, "SparkStatements", sparkStatements) // Iceberg has no module for a Spark that runs on Java 25
	if err != nil {
		return nil, err
	}
	output, err := commandOutput(ctx, c.box.dir, c.box.markedEnv(icebergEnv()), slices.Concat(java, []string{c.URL}, statements)...)
	for line := range strings.SplitSeq(output, "\n") {
		if row, ok := strings.CutPrefix(line, "row: "); ok {
			rows = append(rows, row)
		}
	}
	return rows, err
}

// Close ends the catalogue and removes its tables.
func (c *Iceberg) Close() error { return c.box.close() }

// PyIceberg returns an interpreter that has pyiceberg[pyarrow,hive].
func PyIceberg(ctx context.Context) (string, error) { return pythonWith(ctx, pyIcebergPackages) }
