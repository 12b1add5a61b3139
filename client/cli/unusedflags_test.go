package cli

import "testing"

func TestTypeThatMatchesNoTableIsNamed(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE u (id integer PRIMARY KEY, amount integer)")
	types := []string{"--type=amount=text", "--type=dya=date", "--type=type text=varchar(20)"}
	for _, flags := range [][]string{append(types, "--dry-run"), types} {
		n.mirror("copy", "", flags...).want(t, 0, `--type "dya" has no effect`).times(t, 1, "has no effect")
	}
}
