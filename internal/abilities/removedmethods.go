package abilities

import (
	"context"
	"reflect"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// removedMethod is a method of an optional interface whose place a field of SourceInfo or TargetInfo has taken. A plugin that
// still relies on it compiles, but the safety checks would not get its answer.
type removedMethod struct {
	name, field string
	// find returns the reader or writer that has the method.
	find func(side any) (any, bool)
}

func withMethodOf[T any](side any) (any, bool) { return plugins.As[T](side) }

var removedOfReaders = []removedMethod{
	{"Files", "Locations", withMethodOf[interface {
		Files(plugins.Split) ([]string, error)
	}]},
	{"Store", "Locations", withMethodOf[interface{ Store(plugins.Split) string }]},
	{"SourceName", "Name", withMethodOf[interface{ SourceName() string }]},
	{"TableOf", "Table", withMethodOf[interface{ TableOf(plugins.Split) string }]},
	{"Key", "Key", withMethodOf[interface{ Key(plugins.Split) []string }]},
	{"Bounds", "Bounds", withMethodOf[interface{ Bounds(plugins.Split) []string }]},
	{"Explain", "Explain", withMethodOf[interface {
		Explain(plugins.Split) (string, error)
	}]},
	{"Datasets", "Resources", withMethodOf[interface{ Datasets() []plugins.Dataset }]},
	{"Local", "LocalFiles", withMethodOf[interface{ Local() []string }]},
}

var removedOfWriters = []removedMethod{
	{"WritesTo", "Target", withMethodOf[interface{ WritesTo() plugins.Target }]},
	{"Place", "Folder", withMethodOf[interface {
		Place(context.Context) (string, error)
	}]},
	{"Deletes", "DeletedStore", withMethodOf[interface {
		Deletes(context.Context) (string, error)
	}]},
	{"Removes", "Removal", withMethodOf[interface{ Removes() plugins.Removal }]},
	{"FindRows", "FindRows", withMethodOf[interface {
		FindRows(context.Context) (string, error)
	}]},
	{"Guarantee", "Guarantee", withMethodOf[interface {
		Guarantee() (plugins.Guarantee, string)
	}]},
	{"Keeps", "IrreversibleRows", withMethodOf[interface{ Keeps() string }]},
	{"KeepsOrder", "KeepsOrder", withMethodOf[interface{ KeepsOrder() bool }]},
	{"Audit", "Audit", withMethodOf[interface {
		Audit(context.Context, []plugins.Manifest) error
	}]},
	{"Foresee", "CheckCommit", withMethodOf[interface {
		Foresee(context.Context, []plugins.Op) error
	}]},
	{"Doubled", "DuplicateRows", withMethodOf[interface {
		Doubled(context.Context, []plugins.Op) (string, error)
	}]},
	{"Restore", "RestoreSettings", withMethodOf[interface{ Restore(context.Context) error }]},
	{"Datasets", "Resources", withMethodOf[interface{ Datasets() []plugins.Dataset }]},
	{"Local", "LocalFiles", withMethodOf[interface{ Local() []string }]},
}

// CheckReader refuses a reader that has a removed method, and not the field that has taken its place.
func CheckReader(reader plugins.Reader) error {
	return refuseRemoved(reader, "reader", removedOfReaders, plugins.SourceInfoOf)
}

// CheckWriter is CheckReader for a writer. It also refuses one that describes itself without a Delivery.
func CheckWriter(writer plugins.Writer) error {
	if plugins.DeliveryOf(writer).Visible == "" {
		return fault.Fatal(plugins.ReasonConfig, "the author of the plugin must set plugins.TargetInfo.Delivery",
			"the writer does not say when its rows become visible, so a retry could double them")
	}
	return refuseRemoved(writer, "writer", removedOfWriters, plugins.TargetInfoOf)
}

func refuseRemoved[Info any](side any, role string, methods []removedMethod, describe func(any) Info) error {
	for _, m := range methods {
		if owner, isFound := m.find(side); isFound && reflect.ValueOf(describe(owner)).FieldByName(m.field).IsZero() {
			field := reflect.TypeFor[Info]().String() + "." + m.field
			return fault.Fatal(plugins.ReasonConfig, "the author of the plugin must give its answer in "+field+", and remove or rename the method",
				"the %s has the method %s, which weft does not call", role, m.name)
		}
	}
	return nil
}
