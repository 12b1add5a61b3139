package cli

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
)

func TestNoFlagLosesItsFirstValue(t *testing.T) {
	unused := jobsetting.RepeatableFlags()
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		flags := cmd.LocalFlags()
		flags.VisitAll(func(flag *pflag.Flag) {
			if flag.Value.Type() == "bool" {
				return
			}
			first, second := "11", "22"
			if flag.Value.Type() == "duration" {
				first, second = "11s", "22s"
			}
			if err := errors.Join(flags.Set(flag.Name, first), flags.Set(flag.Name, first)); err != nil {
				t.Errorf("%s --%s refuses the same value twice: %v", cmd.CommandPath(), flag.Name, err)
			}
			err := flags.Set(flag.Name, second)
			_, isRefused := errors.AsType[*repeatedFlagError](err)
			hasFirst := strings.Contains(flag.Value.String(), first)
			isOwn := func(name string) bool { return name == flag.Name || name == cmd.Name()+" "+flag.Name }
			unused = slices.DeleteFunc(unused, isOwn)
			if isOverridden := !isRefused && !hasFirst; isOverridden != slices.ContainsFunc(jobsetting.RepeatableFlags(), isOwn) {
				t.Errorf("%s --%s given twice has the value %s, and the error %v", cmd.CommandPath(), flag.Name, flag.Value, err)
			}
		})
		for _, below := range cmd.Commands() {
			walk(below)
		}
	}
	walk(newRootCommand(&env{rows: io.Discard, stderr: io.Discard}))
	if len(unused) > 0 {
		t.Errorf("no command has the flags %q", unused)
	}
}

func TestJoinedConditions(t *testing.T) {
	for want, list := range map[string][]string{
		" a = ')' ; ":                   {" a = ')' ; ", " a = ')' ; "},
		"(a or b) AND (c)":              {"a or b", "c;", "a or b"},
		"(a -- it's (\n) AND (b # c\n)": {"a -- it's (", "b # c"},
		"(${a}\n) AND (b = '(')":        {"${a}", "b = '('"},
	} {
		var got string
		value := &conditions{joined: &got}
		for _, condition := range list {
			if err := value.Set(condition); err != nil {
				t.Errorf("%q: %v", list, err)
			}
		}
		if got != want {
			t.Errorf("%q gives %q, want %q", list, got, want)
		}
	}
	for _, condition := range []string{"", " ;", "a) or (b", "a /* b", "a = 'b", `a = 'b\'`} {
		if got, err := joinConditions([]string{condition, "c"}); err == nil {
			t.Errorf("%q and c give %q", condition, got)
		}
	}
}

func TestEachWhereApplies(t *testing.T) {
	p := newPipeUser(t)
	const rows = "id,tenant,deleted\n1,1,0\n2,1,1\n3,2,0\n"
	p.weft(rows, "copy", "-", p.db+"/t").want(t, 0)
	both := []string{"--where", "tenant = 1 or tenant = 7 -- ours", "--where", "deleted = 0"}
	for _, source := range []string{p.db + "/t", "-"} {
		if got := p.weft(rows, append(both, "copy", source, "-")...).want(t, 0).stdout; got != "id,tenant,deleted\n1,1,0\n" {
			t.Errorf("%s gives %q", source, got)
		}
	}
	p.weft("", append(both, "head", p.db+"/t", "-o", "json")...).want(t, 0, `"rows":[["1","1","0"]]`)
	p.weft("", append(both, "sync", p.db+"/t", p.db+"/u", "--key", "id")...).want(t, 0, "1 inserted")
	p.weft("", append(both, "diff", p.db+"/t", p.db+"/u")...).want(t, 0)
}

func TestCommandsThatSayOneThingTwice(t *testing.T) {
	dir := t.TempDir()
	table, folder := "sqlite:"+dir+"/a.db/t", dir+"/out"
	save := func(target, flags string) ran {
		return weftAt(t, dir, nil, append([]string{"copy", table, target, "--save=-"}, strings.Fields(flags)...)...)
	}
	for _, c := range []struct{ target, flags, want string }{
		{folder, "--incremental a --incremental b", "--incremental is given twice"},
		{folder, "--where= --where a", "--where is empty"},
		{folder, "--reader where=a --reader where=b", "where is given twice"},
		{folder, "--reader query=a --reader customSql=b", "customSql is given twice"},
		{folder, "--where a --reader where=b", "where already has a different value"},
		{folder, "--incremental a --reader increColumn=b", "increColumn already has"},
		{folder, "--reader table=u", "table already has"},
		{folder, "--writer path=/other", "path already has"},
		{folder, "--limit 5 --setting limit=6", "limit is given twice"},
		{folder, `--setting dirty.table=a --setting dirty={}`, "dirty is given twice"},
		{folder, `--setting dirty={"table":"a"} --setting dirty.database=b`, "dirty is given twice"},
		{folder, "-p day=1 -p a=1,day=2", "day is given twice"},
		{folder, "-D job.timezone=UTC -D job.timezone=Asia/Tokyo", "job.timezone is given twice"},
		{folder, "--mask a --column a=a", `"a" appears twice`},
		{folder, "--replace --writer writeMode=append", "keeps them"},
		{folder, "--append --writer writeMode=overwrite", "removes them"},
		{table + "2", "--replace --writer mode=direct", "keeps them"},
		{table + "2", "--upsert --key a --writer writeMode=insert", "the mode of --writer does not"},
		{table + "2", "--upsert --key a --writer writeMode=APPEND", "the mode of --writer does not"},
		{table + "2", "--upsert --key a --writer updateKey=b", "updateKey already has"},
		{table + "2", "--type a=text --type a=real", "a has two types"},
		{table + "2", "--type a=text --writer types.a=real", "types.a already has"},
		{"iceberg://db/t?warehouse=/a&warehouse=/b", "", "warehouse twice"},
	} {
		save(c.target, c.flags).want(t, 2, c.want)
	}
	for flags, want := range map[string]string{
		"--slots 2 --slots 3 -o json -o text --progress json --progress none": `"channel": 3`,
		"--slots 2 --setting speed.channel=4":                                 `"channel": 4`,
		"--setting errorLimit.record=1 --setting errorLimit.record=9":         `"record": 9`,
		"--where a --reader where=a -p d=1 -p d=1":                            `"where": "a"`,
		"--writer header=false -D yarn.queue=a -D yarn.queue=b":               `"header": false`,
		"--setting requireEmptyTarget=false":                                  `"requireEmptyTarget": false`,
	} {
		save(folder, flags).want(t, 0, want)
	}
	save(table+"2", "--replace --writer mode=direct --writer preSql=DELETE/**/FROM/**/t2").want(t, 0)
}

func TestJobWithTwoNamesOfOneSetting(t *testing.T) {
	check := func(second string) ran {
		text := `{"weft": 1, "job": {"content": [{"writer": {"name": "stream"},
			"reader": {"name": "sqlite", "parameter": {"url": "sqlite:a.db", "query": "select 1", "customSql": "` + second + `"}}}]}}`
		return weft(t, nil, "check", write(t, t.TempDir()+"/job.json", text))
	}
	check("select 2").want(t, 2, `"query" and "customSql" are one setting`)
	check("select 1").want(t, 0)
}
