package abilities

import (
	"context"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// sized is a writer that tells the size of its unit, and wraps another writer.
type sized struct {
	plugins.Writer
	bytes int64
}

func (w sized) UnitBytes() int64       { return w.bytes }
func (w sized) Unwrap() plugins.Writer { return w.Writer }

// store is a writer of a keyed store.
type store struct{ sized }

func (store) WrittenStore(context.Context) (string, error) { return "orders", nil }

func (store) TargetInfo() plugins.TargetInfo {
	return plugins.TargetInfo{Resources: func() []plugins.Resource { return []plugins.Resource{{Table: "orders"}} }}
}

func TestOutermostWrapperAnswers(t *testing.T) {
	writer := OfWriter(sized{Writer: store{sized{bytes: 1}}, bytes: 2})
	if got := writer.UnitSizer.UnitBytes(); got != 2 {
		t.Errorf("the unit has %d bytes, want the 2 of the wrapper", got)
	}
	if writer.StoreWriter == nil {
		t.Error("the wrapper hides an interface of the plugin")
	}
	if writer.Committer != nil {
		t.Error("the writer has got an interface that it lacks")
	}
}

func TestResultStandsForItsPlugin(t *testing.T) {
	writer := OfWriter(store{})
	if OfWriter(writer) != writer {
		t.Error("the plugin was asked again")
	}
	if got := plugins.ResourcesOf(writer); len(got) != 1 || got[0].Table != "orders" {
		t.Errorf("the resources are %v, want those of the plugin", got)
	}
}

func TestNilPluginCanDoNothing(t *testing.T) {
	if *OfReader(nil) != (Reader{}) || *OfWriter(nil) != (Writer{}) {
		t.Error("a nil plugin has an ability")
	}
}

// A field that nobody sets would turn its feature off in silence.
func TestEachFieldIsAskedFor(t *testing.T) {
	for file, side := range map[string]reflect.Type{"reader.go": reflect.TypeFor[Reader](), "writer.go": reflect.TypeFor[Writer]()} {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for field := range side.Fields() {
			call := "find(plugin, &" + file[:1] + "." + field.Name + ")"
			if !field.Anonymous && !strings.Contains(string(source), call) {
				t.Errorf("%s lacks %s", file, call)
			}
		}
	}
}
