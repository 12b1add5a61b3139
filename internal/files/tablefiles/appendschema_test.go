package tablefiles

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/plugins"
)

func TestAppendOpensOneFileUnlessAToolDecides(t *testing.T) {
	w := newWorld(t)
	c := w.config("/t/out", func(c *WriterConfig) { c.FileType = "parquet" })
	w.commit(c, w.units(c))
	for i := range 50 {
		w.put(fmt.Sprint("/t/out/", i, ".parquet"), w.get("/t/out/"+w.visible("/t/out")[i]))
	}
	opened := 0
	w.run, w.fs = "run-2", faulty.Wrap(w.fs, faulty.Rule{Kinds: []faulty.Kind{faulty.Open}, Match: func(faulty.Op) bool { opened++; return false }})
	source := []plugins.Column{{Name: "id", Kind: plugins.KindInt64, Length: 2}, twoColumns[1]}
	for dialect, want := range map[plugins.Dialect]string{plugins.DialectNative: "BIGINT", plugins.DialectFlinkX: "SMALLINT", plugins.DialectDataX: "SMALLINT"} {
		w.dialect = dialect
		if target, _, err := w.writer(c).Map(t.Context(), source); err != nil || target[0].SourceType != want {
			t.Errorf("%s: %+v, %v; want %s", dialect, target, err, want)
		}
	}
	if opened != 1 {
		t.Errorf("%d files were opened", opened)
	}
}
