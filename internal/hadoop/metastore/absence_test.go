package metastore

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/plugins"
)

func exception(field int16, text string) thrift.Struct {
	return thrift.Struct{{ID: field, Value: thrift.Struct{{ID: 1, Value: text}}}}
}

// answering returns a client whose server has one answer for each method.
func answering(t *testing.T, answers map[string]thrift.Struct) *Client {
	return open(t, "thrift://"+fake(t, func(method string, _ thrift.Struct) (thrift.Struct, *thrift.Exception) {
		if answers[method] == nil {
			return thrift.Struct{}, nil
		}
		return answers[method], nil
	}))
}

func TestLostDatabaseIsNoMissingObject(t *testing.T) {
	const lost = "Communications link failure"
	c := answering(t, map[string]thrift.Struct{
		"get_partition_names": exception(1, lost), "get_table_req": exception(1, lost), "get_database": exception(1, "shop: "+lost)})
	_, ofNames := c.PartitionNames(t.Context(), &Table{Database: "shop", Name: "t"})
	_, ofDatabase := c.Database(t.Context(), "shop")
	for _, err := range []error{ofNames, ofDatabase} {
		if errors.Is(err, ErrNotFound) || plugins.ClassOf(err) != plugins.Transient {
			t.Errorf("class %v: %v", plugins.ClassOf(err), err)
		}
	}
}

// The database of this metastore ignores case, and has the partition region=EU.
func TestPartitionWithAnotherSpelling(t *testing.T) {
	partition := func(value string) thrift.Struct {
		return thrift.Struct{{ID: partValues, Value: thrift.Strings(value)}, {ID: partStorage, Value: thrift.Struct{{ID: sdLocation, Value: "/t/region=EU"}}}}
	}
	for release, answer := range map[string]thrift.Struct{
		"Hive 3": {{Value: partition("eu")}},
		"Hive 4": exception(1, "Expecting a partition with name region=eu, but metastore is returning a partition with name region=EU."),
	} {
		c := answering(t, map[string]thrift.Struct{"get_partition": answer, "get_partitions_by_names": {{Value: thrift.Structs(partition("EU"))}}})
		found, err := c.Partitions(t.Context(), &Table{PartitionKeys: []Column{{Name: "region"}}}, []string{"region=eu"})
		if names := slices.Collect(maps.Keys(found)); err != nil || !slices.Equal(names, []string{"region=EU"}) {
			t.Errorf("%s: found %q, %v", release, names, err)
		}
	}
}
