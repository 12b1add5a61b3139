//go:build long

package metastore

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

var rewrite = flag.Bool("rewrite", false, "write what the client sends and reads into testdata/calls.txt")

// uses has the arguments of each method of Client that calls the server, without the context. A server of this test fills each
// text with the name of its field, so the database is called dbName.
func uses() map[string][]any {
	const database, name = "dbName", "table"
	table := &Table{Database: database, Name: name, Owner: "alice", Kind: External, PartitionKeys: []Column{{Name: "dt", Type: "string"}},
		Storage: Text("/data", ",", []Column{{"id", "int", "the key"}}, nil)}
	table.Storage.InputFormat, table.Storage.OutputFormat, table.Storage.Serializer = "Input", "Output", "SerDe"
	missing := *table
	missing.Name = "missing"
	partition := PartitionAt("/data/dt=1", "1")
	return map[string][]any{
		"AddPartitions":     {table, partition},
		"AlterColumns":      {table},
		"AlterPartitions":   {table, partition},
		"AlterTable":        {table},
		"AlterTableIf":      {table, "key", "value"},
		"Constraints":       {table},
		"Database":          {database},
		"Declarations":      {table},
		"Declare":           {&missing, Declarations{Key: []string{"id"}, NotNull: []string{"id"}}},
		"DelegationToken":   {"alice", "yarn"},
		"DropConstraints":   {table, []string{"pk_name"}},
		"DropPartition":     {table, partition},
		"DropTable":         {table, 0, true},
		"EachTable":         {"pattern", func(*Table) {}},
		"EachTableIn":       {database, func(*Table) {}},
		"EnsurePartitions":  {table, partition},
		"EnsureTable":       {&missing},
		"ExternalFolder":    {Database{Name: database, IsOfHive3: true}},
		"FireInsert":        {table, []string{"1"}, true},
		"HasStrictTables":   {},
		"HoldsLock":         {int64(7)},
		"Lock":              {database, name, "agentInfo"},
		"LockHolders":       {database, name},
		"OwnersConstraints": {table},
		"Partition":         {database, name, "1"},
		"PartitionNames":    {table},
		"Partitions":        {table, []string{"dt=1", "dt=2"}},
		"Release":           {},
		"RenewToken":        {token.Token{}},
		"Table":             {database, name},
		"TableKinds":        {database},
		"Undeclare":         {table},
		"Unlock":            {int64(7)},
		"Version":           {},
	}
}

// meansAbsent lists the exceptions that may become ErrNotFound, or an empty answer.
var meansAbsent = []string{"NoSuchObjectException", "UnknownDBException", "UnknownTableException", "NoSuchLockException"}

// harmless lists the other exceptions after which the client goes on.
var harmless = []string{
	"create_table AlreadyExistsException",         // another run has created it
	"get_config_value ConfigValSecurityException", // the setting is hidden
	"get_metastore_db_uuid MetaException",         // the server has the method
	"setMetaConf MetaException",                   // the server has the other name of the setting
	"set_ugi MetaException",
}

// Each method of the client runs against servers that are made from the Thrift classes of each release. testdata/calls.txt has the
// arguments by the names that those classes give them, and the fields that the client has read. After a change, read the diff of
//
//	go test -tags long ./internal/hadoop/metastore -run TestCallsFitEachRelease -rewrite
func TestCallsFitEachRelease(t *testing.T) {
	releases := readReleases(t)
	var got strings.Builder
	for method := range reflect.TypeFor[*Client]().Methods() {
		if method.Type.NumIn() < 2 || method.Type.In(1) != reflect.TypeFor[context.Context]() {
			continue
		}
		if uses()[method.Name] == nil {
			t.Fatalf("uses lacks the method %s", method.Name)
		}
		var transcripts []string
		versions := map[string][]string{}
		for _, r := range releases {
			s := &classServer{release: r, t: t, failsAt: -1}
			result, err := s.use(method.Name)
			if err != nil {
				t.Errorf("%s on Hive %s: %v", method.Name, r.version, err)
			}
			transcript := strings.Join(s.transcript, "") + "  returns " + result + "\n"
			if versions[transcript] == nil {
				transcripts = append(transcripts, transcript)
			}
			versions[transcript] = append(versions[transcript], r.version)
			checkExceptions(t, r, method.Name, s.called)
		}
		for _, transcript := range transcripts {
			fmt.Fprintf(&got, "%s on %s\n%s", method.Name, strings.Join(versions[transcript], ", "), transcript)
		}
	}
	const file = "testdata/calls.txt"
	if *rewrite {
		if err := os.WriteFile(file, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if diff := cmp.Diff(string(want), got.String()); diff != "" || err != nil {
		t.Errorf("%s (-want +got): %v\n%s", file, err, diff)
	}
}

// checkExceptions lets each call of a method throw each exception that the release declares for it.
func checkExceptions(t *testing.T, r release, method string, called []string) {
	for at, name := range called {
		for _, f := range r.structs[name+"_result"] {
			if f.id == 0 || slices.Contains(harmless, name+" "+f.kind) {
				continue
			}
			_, err := (&classServer{release: r, t: t, failsAt: at, exception: f}).use(method)
			isTakenAsAbsent := err == nil || errors.Is(err, ErrNotFound)
			if isTakenAsAbsent != slices.Contains(meansAbsent, f.kind) {
				t.Errorf("%s on Hive %s: %s throws %s as field %d, and the error is %v", method, r.version, name, f.kind, f.id, err)
			}
		}
	}
}

// classServer answers as the classes of a release allow.
type classServer struct {
	release
	t *testing.T
	// failsAt is the number of the call that throws exception; -1 for none.
	failsAt   int
	exception classField

	mu                 sync.Mutex
	called, transcript []string
	// isCreated says that the table "missing" exists. isDropped says that no table does.
	isCreated, isDropped bool
}

var randomName = regexp.MustCompile(ownPrefix + `\w+`)

// use calls a method of a new client, and returns its results as text.
func (s *classServer) use(method string) (string, error) {
	c := open(s.t, "thrift://"+fake(s.t, s.answer))
	defer c.Close()
	if method != "Database" { // one transcript with set_ugi is enough
		c.o.User = ""
	}
	var results []any
	in := []reflect.Value{reflect.ValueOf(s.t.Context())}
	for _, argument := range uses()[method] {
		if _, isVisitor := argument.(func(*Table)); isVisitor {
			argument = func(t *Table) { results = append(results, t.String()) }
		}
		in = append(in, reflect.ValueOf(argument))
	}
	out := reflect.ValueOf(c).MethodByName(method).Call(in)
	for _, value := range out[:len(out)-1] {
		results = append(results, value.Interface())
		if t, isTable := value.Interface().(*Table); isTable && t != nil {
			results = append(results, t.Created(), t.IsOfHive4(), t.Storage.BucketColumns(), t.Storage.IsSorted())
		}
	}
	text, err := json.Marshal(results)
	if err != nil {
		s.t.Fatal(err)
	}
	err, _ = out[len(out)-1].Interface().(error)
	s.mu.Lock() // the caller reads what the goroutine of the server has written
	defer s.mu.Unlock()
	return string(text), err
}

func (s *classServer) answer(method string, args thrift.Struct) (thrift.Struct, *thrift.Exception) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.called = append(s.called, method)
	if s.structs[method+"_args"] == nil {
		s.transcript = append(s.transcript, "  "+method+" is unknown\n")
		return nil, &thrift.Exception{Kind: thrift.ExceptionUnknownMethod, Message: "Invalid method name"}
	}
	sent := randomName.ReplaceAllString(s.describe(s.t, args, method+"_args"), ownPrefix+"NAME")
	s.transcript = append(s.transcript, "  "+method+sent+"\n")
	throw := func(f classField) thrift.Struct {
		return thrift.Struct{{ID: f.id, Value: s.sample(f.name, f.kind, 0)}}
	}
	if len(s.called)-1 == s.failsAt {
		s.isDropped = slices.Contains(meansAbsent, s.exception.kind) && method == "get_partition_names"
		return throw(s.exception), nil
	}
	s.isCreated = s.isCreated || method == "create_table"
	isMissing := s.isDropped || strings.Contains(sent, "=missing") && !s.isCreated
	results := s.structs[method+"_result"]
	switch {
	case isMissing && (method == "get_table" || method == "get_table_req"):
		return throw(results[slices.IndexFunc(results, func(f classField) bool { return f.kind == noSuchObject })]), nil
	case isMissing && strings.HasPrefix(method, "get_"): // the table has no constraints
		return thrift.Struct{}, nil
	}
	return s.success(method), nil
}
