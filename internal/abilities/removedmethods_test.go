package abilities

import (
	"reflect"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

type describedWriter struct {
	plugins.Writer
	info plugins.TargetInfo
}

func (w describedWriter) TargetInfo() plugins.TargetInfo { return w.info }

type removingWriter struct{ describedWriter }

func (removingWriter) Removes() plugins.Removal { return plugins.Removal{Extent: plugins.RemovesAll} }

type storeReader struct{ plugins.Reader }

func (storeReader) Store(s plugins.Split) string { return s.Label }

func TestPluginWithUnheardAnswersIsRefused(t *testing.T) {
	direct := plugins.TargetInfo{Delivery: plugins.Delivery{Visible: plugins.VisibleAtWrite, Repeat: plugins.RepeatDoubles}}
	removing := direct
	removing.Removal.Extent = plugins.RemovesAll
	for name, tt := range map[string]struct {
		err  error
		want string
	}{
		"no delivery":            {CheckWriter(describedWriter{}), "when its rows become visible"},
		"only the method":        {CheckWriter(removingWriter{describedWriter{info: direct}}), "the method Removes"},
		"the method and a field": {CheckWriter(removingWriter{describedWriter{info: removing}}), ""},
		"only fields":            {CheckWriter(describedWriter{info: direct}), ""},
		"a wrapped reader":       {CheckReader(OfReader(storeReader{})), "the method Store"},
	} {
		if (tt.err != nil) != (tt.want != "") || tt.err != nil && !strings.Contains(tt.err.Error(), tt.want) {
			t.Errorf("%s: got %v, want %q", name, tt.err, tt.want)
		}
	}
}

func TestRemovedMethodsNameFields(t *testing.T) {
	for info, methods := range map[reflect.Type][]removedMethod{
		reflect.TypeFor[plugins.SourceInfo](): removedOfReaders,
		reflect.TypeFor[plugins.TargetInfo](): removedOfWriters,
	} {
		for _, m := range methods {
			if _, exists := info.FieldByName(m.field); !exists {
				t.Errorf("%s has no field %s", info, m.field)
			}
		}
	}
}
