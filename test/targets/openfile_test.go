//go:build long

package targets

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// TestOpenFileInHDFSWaits has a sender that writes the second block of its file. A listing shows only the first one.
func TestOpenFileInHDFSWaits(t *testing.T) {
	cell{targetNamed("sqlite"), appending, history{lacksKey: true, play: playOpenFile}}.play(t, onOneMachine(t))
}

func playOpenFile(p *play) {
	const blockBytes = 1 << 20
	t, folder := p.t, "/tmp/"+newName()
	h := server(t, "HDFS", func(ctx context.Context) (*cluster.Hadoop, error) {
		return cluster.StartHadoop(ctx, cluster.HadoopOptions{HDFSOnly: true})
	})
	must(t, h.Mkdir(t.Context(), folder, firstUser, "755"))
	conf := dbrig.Must(hadoopconf.Load(h.ConfDir(), os.LookupEnv))(t)
	sender := dbrig.Must(hdfs.New(conf, "", hdfs.Options{User: firstUser, BlockSizeBytes: blockBytes}))(t)
	t.Cleanup(func() { must(t, sender.Close()) })

	p.want = []row{{"id": "0", "night": "1", "note": "Miller"}}
	must(t, h.WriteFile(t.Context(), folder+"/closed.csv", csvOf(p.want)))
	var rows []row
	for id := 1; id <= blockBytes/1000; id++ {
		rows = append(rows, row{"id": fmt.Sprint(id), "night": "1", "note": strings.Repeat("x", 1100)})
	}
	file := dbrig.Must(sender.Create(t.Context(), folder+"/open.csv", 0o644))(t)
	dbrig.Must(file.Write(csvOf(rows)))(t)
	must(t, file.Sync())

	p.place.env = h.ClientEnv()
	command := p.copyOfFiles("hdfs://"+folder+"/", "--new-files")
	if got := p.run(p.home, command); got.Code != 0 || !strings.Contains(got.Stderr, "open.csv is still being written") {
		p.fail("the run has ended with exit code %d, or has not let the open file wait", got.Code)
	}
	p.check()
	must(t, file.Close())
	p.want = append(p.want, rows...)
	p.load(p.home, command)
}
