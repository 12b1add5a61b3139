package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
)

var (
	_ = register("mysql", mysqlCases)
	_ = register("shapes", shapeCases)
	_ = register("startup", startupCases)
)

// mysqlCases move the benchmark table out of MariaDB and into it.
func mysqlCases(ctx context.Context, p *place) ([]testCase, error) {
	if err := p.startMySQL(ctx); err != nil {
		return nil, err
	}
	file, err := p.textFile(p.rows)
	if err != nil {
		return nil, err
	}
	url := mysqlURL(p.database.Addr())
	load := func(name, title, settings string) testCase {
		return testCase{name: name, title: title, rows: p.rows, before: p.emptyMySQL, against: []string{"loaddata", "mariadb"},
			reader: textReader("file://" + file), writer: table("mysql", url, "loaded", settings)}
	}
	twoSlots := p.toText("text2", "MySQL to text, 2 slots", p.rows, p.mysql("bench"), "text")
	twoSlots.channel = 2
	return []testCase{
		p.mariadbCase(),
		p.mydumperCase("mydumper", "bench", p.rows),
		p.toText("text", "MySQL to text", p.rows, p.mysql("bench"), "mydumper", "mariadb"),
		p.toText("tls", "MySQL to text, over TLS", p.rows, table("mysql", strings.Replace(url, "useSSL=false", "useSSL=true", 1), "bench", ""), "text"),
		twoSlots,
		{name: "null", title: "MySQL to null", rows: p.rows, reader: p.mysql("bench"), writer: nullWriter, against: []string{"mariadb"}},
		{name: "generated", title: "generated rows to null", rows: p.rows, reader: generatedRows(p.rows), writer: nullWriter},
		p.loadDataCase(file),
		load("load", "text to MySQL", ""),
		load("insert", "text to MySQL by INSERT", `,"loadData":"never"`),
		load("staging", "text to MySQL through a staging table", `,"mode":"staging"`),
	}, nil
}

// shapeCases compare other tables with the benchmark table, byte for byte, and with mydumper.
func shapeCases(ctx context.Context, p *place) ([]testCase, error) {
	if err := p.startMySQL(ctx); err != nil {
		return nil, err
	}
	cases := []testCase{p.toText("text", "MySQL to text", p.rows, p.mysql("bench"))}
	for _, s := range []struct {
		name, title string
		shape       dataset.Shape
		rows        int64
	}{
		{"wide", "60 columns of all types", dataset.Wide().Doubled(), p.rows / 10},
		{"texts", "texts of 2 KB", dataset.LongTexts(), p.rows / 20},
		{"nulls", "90 % NULL", dataset.Bench().MostlyNull(), p.rows},
	} {
		if err := p.loadMySQL(ctx, s.name, s.shape, s.rows); err != nil {
			return nil, err
		}
		dump := p.mydumperCase(s.name+"-mydumper", s.name, s.rows)
		c := p.toText(s.name, s.title, s.rows, p.mysql(s.name), "text", dump.name)
		c.perByte = true
		cases = append(cases, dump, c)
	}
	return cases, nil
}

// startupCases measure what a job costs before rows move.
func startupCases(ctx context.Context, p *place) ([]testCase, error) {
	if err := p.startMySQL(ctx); err != nil {
		return nil, err
	}
	plan := func(name string, channel int) testCase {
		return testCase{name: name, title: fmt.Sprintf("`weft plan`, channel %d", channel), verb: "plan", channel: channel, reader: p.mysql("bench"), writer: nullWriter}
	}
	return []testCase{p.toText("tenrows", "`weft run`, 10 rows", 10, p.mysql("tenrows")), plan("plan1", 1), plan("plan1000", 1000)}, nil
}

var mysqlPassword = []string{"MYSQL_PWD=" + cluster.DatabasePassword}

// mysqlLogin is the beginning of a command that connects to MariaDB.
func (p *place) mysqlLogin(command ...string) []string {
	host, port, _ := strings.Cut(p.database.Addr(), ":")
	return append(command, "-h", host, "-P", port, "-u", cluster.DatabaseUser)
}

func (p *place) mariadb(statement string) []string {
	return append(p.mysqlLogin("mariadb", "--no-defaults"), "--skip-ssl", "--local-infile=1", "--quick", "--batch", "--skip-column-names",
		cluster.DatabaseSchema, "-e", statement)
}

func (p *place) mariadbCase() testCase {
	return testCase{name: "mariadb", title: "`mariadb --quick --batch`", rows: p.rows,
		args: p.mariadb("SELECT * FROM bench"), env: mysqlPassword, output: p.out("mariadb")}
}

func (p *place) mydumperCase(name, table string, rows int64) testCase {
	return testCase{name: name, title: "`mydumper`, 1 thread", rows: rows, env: mysqlPassword,
		before: func(ctx context.Context) error { return cluster.Install(ctx, "mydumper", "mydumper") },
		args:   append(p.mysqlLogin("mydumper"), "-t", "1", "--no-locks", "--no-schemas", "-B", cluster.DatabaseSchema, "-T", table, "-o", p.out(name))}
}

func (p *place) loadDataCase(file string) testCase {
	return testCase{name: "loaddata", title: "LOAD DATA by `mariadb`", rows: p.rows, before: p.emptyMySQL,
		args: p.mariadb("LOAD DATA LOCAL INFILE '" + file + "' INTO TABLE loaded"), env: mysqlPassword}
}

func (p *place) emptyMySQL(ctx context.Context) error {
	_, err := p.pool.ExecContext(ctx, "TRUNCATE TABLE loaded")
	return err
}

func generatedRows(rows int64) string {
	return fmt.Sprintf(`{"name":"stream","parameter":{"sliceRecordCount":[%d],"column":[
		{"name":"id","type":"id"},{"name":"user_id","type":"int"},{"name":"status","type":"int"},{"name":"created_at","type":"timestamp"},
		{"name":"amount","type":"decimal"},{"name":"city","type":"string"},{"name":"name","type":"string"},{"name":"remark","type":"string"}]}}`, rows)
}
