package cli

import (
	"os"
	"testing"
	"time"
)

// An object store gives the files of two quick runs the same time.
func TestAppendComparesWithEachRunOfTheSameSecond(t *testing.T) {
	for _, narrow := range []string{"000000000000", "ffffffffffff"} {
		d, second := openDesk(t), time.Now().Add(-time.Hour).Truncate(time.Second)
		files := map[string]string{"part-00000-0000-00-777777777777.csv": "id,name,grade\n2,b,7\n"}
		for _, unit := range []string{"0000", "0001", "0002"} {
			files["part-00000-"+unit+"-00-"+narrow+".csv"] = "id,name\n1,a\n"
		}
		for name, text := range files {
			if err := os.Chtimes(d.arrived(name, text), second, second); err != nil {
				t.Fatal(err)
			}
		}
		d.copy(d.file("in.csv", "id,name,city\n3,c,Rome\n"), d.dir+"/", "--append").want(t, 2, `has no column "city"`)
	}
}
