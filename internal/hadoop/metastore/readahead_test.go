package metastore

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// aheadRig is a ReadAhead with a false clock. Its metastore has all tables except "missing".
type aheadRig struct {
	*ReadAhead
	client *Client
	clock  time.Time
	// names are the tables that no test has asked for yet.
	names []string

	mu sync.Mutex
	// sizes has the number of tables in each call; 0 for a call that takes only one.
	sizes       []int
	refusesMany bool
}

func newAheadRig(t *testing.T) *aheadRig {
	t.Helper()
	r := &aheadRig{ReadAhead: NewReadAhead("d"), clock: time.Now()}
	r.now = func() time.Time { return r.clock }
	for i := range 30 {
		r.names = append(r.names, fmt.Sprint("t", i))
	}
	r.client = open(t, "thrift://"+fake(t, r.answer))
	return r
}

func (r *aheadRig) answer(method string, args thrift.Struct) (thrift.Struct, *thrift.Exception) {
	r.mu.Lock()
	defer r.mu.Unlock()
	named := func(name string) thrift.Struct { return thrift.Struct{{ID: 1, Value: name}, {ID: 2, Value: "d"}} }
	switch request := args.Struct(1); method {
	case "get_table_req":
		r.sizes = append(r.sizes, 0)
		if request.String(2) == "missing" {
			return thrift.Struct{{ID: 2, Value: thrift.Struct{{ID: 1, Value: "no such table"}}}}, nil
		}
		return thrift.Struct{{ID: 0, Value: thrift.Struct{{ID: 1, Value: named(request.String(2))}}}}, nil
	case "get_table_objects_by_name_req":
		r.sizes = append(r.sizes, len(request.Strings(2)))
		if r.refusesMany {
			return thrift.Struct{{ID: 1, Value: thrift.Struct{{ID: 1, Value: "permission denied"}}}}, nil
		}
		tables := thrift.Structs()
		for _, name := range request.Strings(2) {
			if name != "missing" {
				tables.Items = append(tables.Items, named(name))
			}
		}
		return thrift.Struct{{ID: 0, Value: thrift.Struct{{ID: 1, Value: tables}}}}, nil
	}
	return thrift.Struct{{ID: 0, Value: thrift.Strings()}}, nil
}

// want asks for the next n tables, each after a pause.
func (r *aheadRig) want(t *testing.T, n int, pause time.Duration) {
	t.Helper()
	for range n {
		name := r.names[0]
		r.names = r.names[1:]
		r.clock = r.clock.Add(pause)
		if got, err := r.Table(t.Context(), r.client, name, r.names); err != nil || got.Name != name {
			t.Fatalf("table %s: %v, %v", name, got, err)
		}
	}
}

// expectCalls checks the calls since its last call.
func (r *aheadRig) expectCalls(t *testing.T, sizes ...int) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.sizes, sizes) {
		t.Errorf("the calls had %v tables, want %v", r.sizes, sizes)
	}
	r.sizes = nil
}

func TestReadAheadGrowsWithFastTables(t *testing.T) {
	r := newAheadRig(t)
	r.want(t, 30, time.Millisecond)
	r.expectCalls(t, 0, 2, 4, 8, 15)
}

func TestSlowTablesAreReadAlone(t *testing.T) {
	r := newAheadRig(t)
	r.want(t, 3, time.Minute)
	r.expectCalls(t, 0, 0, 0)
}

func TestOldTableIsReadAgain(t *testing.T) {
	r := newAheadRig(t)
	r.want(t, 2, time.Millisecond)
	r.expectCalls(t, 0, 2)
	r.want(t, 1, MaxTableAge+time.Second)
	r.expectCalls(t, 0)
}

func TestSecondQuestionReadsTheTableAgain(t *testing.T) {
	r := newAheadRig(t)
	r.want(t, 3, time.Millisecond)
	r.expectCalls(t, 0, 2)
	r.names = slices.Insert(r.names, 0, "t0", "t1", "t2")
	r.want(t, 3, time.Millisecond)
	r.expectCalls(t, 0, 0, 0)
}

func TestReadAheadLeavesErrorsToTheSingleCall(t *testing.T) {
	r := newAheadRig(t)
	r.want(t, 1, time.Millisecond)
	if _, err := r.Table(t.Context(), r.client, "missing", r.names); !errors.Is(err, ErrNotFound) {
		t.Errorf("a table that is not there: %v", err)
	}
	r.want(t, 1, time.Millisecond)
	r.expectCalls(t, 0, 2, 0)

	r.mu.Lock()
	r.refusesMany = true
	r.mu.Unlock()
	r.want(t, 2, time.Millisecond)
	r.expectCalls(t, 4, 0, 0)
}
