package ftp

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/files/csvreader"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/plugins"
)

func TestWrongSettings(t *testing.T) {
	for settings, want := range map[string]string{
		`"protocol": "http"`: "protocol", `"host": "ftp://h"`: "host", `"port": 70000`: "port", `"username": ""`: "username",
		`"timeout": 30`: "timeout", `"controlEncoding": "UTF-16"`: "controlEncoding", `"connectPattern": "x"`: "connectPattern",
		`"tls": {"ca": "/ca"}`: "protocol", `"hostKey": "any"`: "protocol", `"protocol": "ftps", "tls": {"mode": "off"}`: "tls.mode",
		`"protocol": "sftp"`: "password", `"protocol": "sftp", "password": "p", "hostKey": "ab:cd"`: "hostKey",
		`"path": "in"`: "path", `"path": "/a/../b"`: "path", `"path": "/a\r\nb"`: "path", `"markerFile": "../x"`: "markerFile",
		`"fileType": "excel"`: "fileType",
	} {
		for _, c := range []plugins.Config{newReaderConfig("ftp"), newWriterConfig("ftp")} {
			p := params{"host": "h", "username": "u", "path": "/d"}
			must(t, json.Unmarshal([]byte("{"+settings+"}"), &p))
			text, err := json.Marshal(p)
			must(t, err)
			if found := jsonconfig.Decode(text, c, plugins.DialectNative); len(found) != 1 || found[0].Severity != plugins.Fail || found[0].Key != want {
				t.Errorf("%T with %s: %v, want one mistake in %s", c, settings, found, want)
			}
		}
	}
}

func TestReaderPassesOnTheSettingsOfFormats(t *testing.T) {
	c := newReaderConfig("ftp")
	found := jsonconfig.Decode([]byte(`{"host": "h", "username": "u", "path": "/d", "fileType": "orc", "orc": {"truncateNanos": true}}`), c, plugins.DialectNative)
	if len(found) > 0 || c.files.(*csvreader.Config).ORC["truncateNanos"] != true {
		t.Errorf("found %v, settings %+v", found, c.files)
	}
}

func TestDialectOfOldJobs(t *testing.T) {
	registry, err := plugins.NewRegistry(Plugins(nil)...)
	must(t, err)
	const server = `"protocol": "sftp", "host": "h", "port": "22", "username": "u", "password": "p", "connectPattern": "PASV"`
	for want, sides := range map[plugins.Dialect][2]string{
		plugins.DialectFlinkX: {`"path": "/in", "isFirstLineHeader": true`, `"writeMode": "overwrite"`},
		plugins.DialectDataX:  {`"path": ["/in"]`, `"writeMode": "append", "fileName": "a"`},
	} {
		text := fmt.Appendf(nil, `{"job": {"content": [{"reader": {"name": "ftpreader", "parameter": {%s, "column": ["*"], %s}},
			"writer": {"name": "ftpwriter", "parameter": {%[1]s, "path": "/out", %[3]s}}}], "setting": {"speed": {"channel": 1}}}}`, server, sides[0], sides[1])
		if spec, found := jobfile.Parse("job.json", text, jobfile.Options{Registry: registry}); spec == nil || spec.Dialect != want {
			t.Errorf("%+v, %v; want a job of %s", spec, found, want)
		}
	}
}
