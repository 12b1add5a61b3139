package hbaseclient

import (
	"bytes"
	"errors"
	"testing"

	"github.com/tsuna/gohbase/pb"
)

// The tests against a real HBase are in plugins/hbase and test/clusters/secure.

func FuzzAnswers(f *testing.F) {
	cell := appendCell(nil, []byte("row"), serverColumn, 7, []byte("value"))
	for n := range len(cell) + 1 {
		f.Add(cell[:n])
	}
	f.Add([]byte("\xff\xff\xff\xff\xffPBUF"))
	f.Fuzz(func(t *testing.T, data []byte) {
		var c Cell
		row, rest, err := cutCell(data, &c)
		if err == nil && len(appendCell(nil, row, Column(c.Column), c.Timestamp, c.Value))+len(rest) > len(data) {
			t.Errorf("the cell is larger than %q", data)
		}
		if decodeNode(data, new(pb.ClusterId)) == nil && !bytes.Contains(data, []byte("PBUF")) {
			t.Errorf("%q was taken for a node", data)
		}
		if !bytes.Contains(data, field(data, 1)) {
			t.Errorf("the field is not in %q", data)
		}
	})
}

func TestNodeOfHBase094(t *testing.T) {
	if err := decodeNode([]byte("\xff\x00\x00\x00\x031@h5e1c-id"), new(pb.ClusterId)); !errors.Is(err, errTooOld) {
		t.Error(err)
	}
}

func TestRowWithoutResultIsNotStored(t *testing.T) {
	var m multi
	m.record([]put{{id: 10}, {id: 11}}, &pb.RegionActionResult{ResultOrException: []*pb.ResultOrException{{Index: new(uint32(1))}, {Index: new(uint32(2))}, {}}})
	if len(m.failed) != 1 || m.failed[0].id != 10 || m.err == nil || m.refusal != nil {
		t.Errorf("%+v", m)
	}
}
