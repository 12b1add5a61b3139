package plugins

import "testing"

type describedWriter struct{ Writer }

func (describedWriter) TargetInfo() TargetInfo { return TargetInfo{} }

func TestDeliveryOfAWriterThatDeclaresNone(t *testing.T) {
	type plain struct{ Writer }
	type committing struct {
		Writer
		Committer
	}
	type described struct {
		describedWriter
		Committer
	}
	for writer, want := range map[any]Visibility{plain{}: VisibleAtWrite, committing{}: VisibleAtCommit, described{}: ""} {
		if got := DeliveryOf(writer); got.Visible != want || got.AddsDirectly() != (want != VisibleAtCommit) {
			t.Errorf("%T has %+v, want %q", writer, got, want)
		}
	}
}
