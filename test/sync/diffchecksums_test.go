package sync

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

func TestDiffGivesTheSameResultWithChecksums(t *testing.T) {
	for name, systems := range map[string][2]func(*testing.T) *dbrig.Database{
		"mariadb to postgresql": {dbrig.NewMariaDB, dbrig.NewPostgres},
		"postgresql to mariadb": {dbrig.NewPostgres, dbrig.NewMariaDB},
	} {
		t.Run(name, func(t *testing.T) {
			source, target := systems[0](t), systems[1](t)
			source.Exec("CREATE TABLE t (secret int, id int PRIMARY KEY, n int, s varchar(100))", "INSERT INTO t (id, n) VALUES "+dbrig.Numbers(8000),
				"UPDATE t SET s = concat(md5(concat(id)), md5(concat('a', id)), md5(concat('b', id)))")
			source.SyncSays(target, 0, "8000 inserted", "--deletes=mark")
			source.Exec("DELETE FROM t WHERE id IN (5, 3000, 7000)")
			source.SyncSays(target, 0, "3 deleted", "--deletes=mark")
			target.Exec("UPDATE t SET s = NULL WHERE id = 7001", "DELETE FROM t WHERE id = 7002", "INSERT INTO t (id) VALUES (9000)", "UPDATE t SET secret = 1 WHERE id = 7003")

			line := &proxy.Line{BytesPerSecond: 1 << 40}
			proxied, relay := dbrig.BehindProxy(target)
			relay.UseLine(line)
			diff := func(checksums string, flags []string) (lines []string, bytes int64) {
				before := line.Bytes()
				cmd, out := dbrig.Job{T: t, Home: t.TempDir()}.Command(source.Diff(proxied, append(flags, "--all", "--reader=serverChecksums="+checksums)...)...)
				cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
				if err := cmd.Run(); cmd.ProcessState.ExitCode() != 4 {
					t.Fatalf("weft diff %q ended with %v:\n%s", flags, err, out)
				}
				return slices.Sorted(strings.Lines(out.String())), line.Bytes() - before
			}
			for flags, sparesRows := range map[string]bool{
				"--deletes=mark":               true,
				"--deletes=keep --drop=secret": true,
				"--deletes=mark --where=id>1000 --target-reader=where=id>1000": true,
				"--deletes=mark --column=n=n+id%2":                             false,
				"--deletes=mark --key=n":                                       false,
			} {
				read, readBytes := diff("never", strings.Fields(flags))
				summed, summedBytes := diff("always", strings.Fields(flags))
				dbrig.Same(t, "the output with "+flags, read, summed)
				if sparesRows != (summedBytes < readBytes/3) {
					t.Errorf("%s: %d bytes with checksums, and %d without", flags, summedBytes, readBytes)
				}
			}
		})
	}
}
