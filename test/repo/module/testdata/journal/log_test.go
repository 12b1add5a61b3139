package journal

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/cdc/cdctest"
)

func TestLogConforms(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shop.jsonl")
	create := func() error { return os.WriteFile(path, []byte(rand.Text()+"\n"), 0o600) }
	if err := create(); err != nil {
		t.Fatal(err)
	}
	cdctest.Check(t, cdctest.Suite{
		NewReader: func(table int, setup plugins.Setup) (plugins.Reader, error) {
			return Journal.NewReader(&config{File: path, Table: fmt.Sprint("t", table)}, setup)
		},
		Commit: func(writes []cdctest.Write) error {
			file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
			for i := 0; i < len(writes) && err == nil; i++ {
				w := writes[i]
				err = json.NewEncoder(file).Encode(entry{Table: fmt.Sprint("t", w.Table), ID: w.ID, Value: w.Value,
					IsDeleted: w.Op == cdc.Delete, At: time.Now(), IsCommit: i == len(writes)-1})
			}
			return errors.Join(err, file.Close())
		},
		Lose: create,
	})
}
