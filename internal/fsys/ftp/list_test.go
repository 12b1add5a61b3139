package ftp

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"strings"
	"testing"
	"time"

	"github.com/jlaffaye/ftp"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// The tests of plugins/ftp run this package against real servers. None of them lists like this.
func TestNoLineOfAListingIsDropped(t *testing.T) {
	const (
		known     = "-rw-r--r-- 1 u g 5 Jan 01 10:00 a.csv\r\n"
		localized = "-rw-r--r-- 1 u g 5 1月01日 10:00 data.csv\r\n"
		pipe      = "prw-r--r-- 1 u g 0 Jan 01 10:00 pipe\r\n"
	)
	parsed := []*ftp.Entry{{Name: "a.csv", Size: 5}}
	if got, err := entriesOf("total 1\r\n"+pipe+known, parsed); err != nil || len(got) != 1 || got[0].Size != 5 {
		t.Errorf("%+v, %v", got, err)
	}
	for _, listing := range []string{known + localized, localized + known} {
		if got, err := entriesOf(listing, parsed); !errors.Is(err, fsys.ErrUnsupported) {
			t.Errorf("%q: %+v, %v", listing, got, err)
		}
	}
}

// listOf lists a folder of a scripted server, which answers MLSD with a listing and a last reply.
func listOf(t *testing.T, listing, lastReply string) ([]fsys.Info, error) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	replies := map[string]string{"USER": "230 in", "FEAT": "211-\r\n MLST\r\n211 end", "REST": "350 ok", "CWD": "250 ok", "SIZE": "213 5",
		"EPSV": fmt.Sprintf("229 (|||%d|)", listener.Addr().(*net.TCPAddr).Port), "MLSD": "150 here\r\n" + lastReply}
	go func() {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		defer client.Close()
		control := textproto.NewConn(client)
		control.PrintfLine("220 ready")
		for line, err := control.ReadLine(); err == nil; line, err = control.ReadLine() {
			verb, _, _ := strings.Cut(line, " ")
			if control.PrintfLine("%s", cmp.Or(replies[verb], "200 ok")); verb != "MLSD" {
				continue
			}
			if data, err := listener.Accept(); err == nil {
				io.WriteString(data, listing)
				data.Close()
			}
		}
	}()
	files, err := Connect(t.Context(), listener.Addr().String(), fsys.Login{User: "u", Secret: func() string { return "" }, Options: Options{Timeout: time.Minute}})
	if err != nil {
		t.Fatal(err)
	}
	defer files.(io.Closer).Close()
	return files.List(t.Context(), "/in")
}

func TestTruncatedListingIsAnError(t *testing.T) {
	if got, err := listOf(t, "type=file;size=5; a.csv\r\n", "226-Options: -l\r\n226 Output truncated to 1 matches"); !errors.Is(err, fsys.ErrUnsupported) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestFileWithoutASizeIsNotEmpty(t *testing.T) {
	if got, err := listOf(t, "type=file; a.csv\r\n", "226 done"); err != nil || len(got) != 1 || got[0].Size != 5 {
		t.Errorf("%+v, %v", got, err)
	}
}
