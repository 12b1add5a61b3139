package formats

import (
	"context"
	_ "embed"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/test/cluster"
)

var (
	//go:embed peers/HivePeer.java
	hiveSource string
	//go:embed peers/pom.xml
	hivePom string
	//go:embed peers/old.xml
	oldHivePom string
	//go:embed peers/peer.py
	pythonSource string
	//go:embed peers/requirements.txt
	requirements []byte
)

// Task is work for a peer. The last argument of a peer's command is a file with a list of them.
type Task struct {
	// Action is one of:
	//
	//	write   turns the JSON lines at From into the file To
	//	read    turns the file From into JSON lines at To
	//	search  looks up values of the ORC file From through its indexes, and fails if it misses one (OrcSearch)
	//	filter  looks up each value of the file From as a query does, and fails if it misses one; To is a free name (Hive)
	//	copy    reads the file From and writes it again as To (Hive)
	//	convert turns the Parquet files in From into the file To (pyarrow)
	Action string `json:"action"`
	From   string `json:"from"`
	To     string `json:"to"`
	// Format is orc, parquet, avro, sequence or text.
	Format string `json:"format"`
	// Type is the struct of a row.
	Type *Type `json:"type"`
	// Settings are table properties for Hive, and options for the others.
	Settings map[string]any `json:"settings,omitempty"`
}

// Type is a type of Hive.
type Type struct {
	// Name is array, map, struct, or a whole primitive type such as decimal(10,2).
	Name   string   `json:"name"`
	Fields []string `json:"fields,omitempty"`
	Parts  []*Type  `json:"parts,omitempty"`
}

// WriteTasks writes a list of tasks to a file.
func WriteTasks(path string, tasks ...Task) error {
	data, err := json.Marshal(tasks)
	if err != nil {
		return err
	}
	return os.WriteFile(path, data, 0o644)
}

// Hive returns the command of the peer that has the libraries of a release of Hive.
func Hive(ctx context.Context, version cluster.HiveVersion) ([]string, error) {
	return withHive(ctx, version, "HivePeer", hiveSource)
}

// withHive returns the command of a Java program. Hive 3 gets Java 8 and Hadoop 3.3, and older releases Hadoop 2.7.
func withHive(ctx context.Context, version cluster.HiveVersion, class, source string) ([]string, error) {
	program, pom, hadoop := cluster.JavaProgram, hivePom, "3.5.0"
	if version < cluster.Hive4 {
		program, hadoop = cluster.Java8Program, "3.3.6"
	}
	if version < cluster.Hive3 {
		pom = oldHivePom
	}
	return program(ctx, strings.NewReplacer("${hive.version}", string(version), "${hadoop.version}", hadoop).Replace(pom), class, source)
}

// PyArrow returns the command of the peer that has pyarrow. It writes a file into dir.
func PyArrow(ctx context.Context, dir string) ([]string, error) {
	list := filepath.Join(dir, "requirements.txt")
	if err := os.WriteFile(list, requirements, 0o644); err != nil {
		return nil, err
	}
	python, err := cluster.Python(ctx, list)
	return []string{python, "-c", pythonSource, "arrow"}, err
}
