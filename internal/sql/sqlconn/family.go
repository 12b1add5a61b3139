package sqlconn

import (
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Family is a relative of a plugin's system: another product with the same protocol. The zero value is the system itself.
type Family struct {
	// Name is that of the product.
	Name string
	// LacksSnapshot says that the system's way to give many connections one view is not known to hold.
	LacksSnapshot bool
}

// IsRelative reports whether the server is another product than the plugin's own.
func (f Family) IsRelative() bool { return f.Name != "" }

// CheckLog refuses to read the log of a relative. It may lack changes, such as those of other nodes.
func (f Family) CheckLog() error {
	if !f.IsRelative() {
		return nil
	}
	return Fatal("read the log", plugins.ReasonConfig, remedy.Hint("use weft sync without %s, which compares the tables", remedy.By.To("log")),
		"the server is %s, whose log is not known to have every change", f.Name)
}

// CheckSnapshot refuses a snapshot that the family cannot promise.
func (f Family) CheckSnapshot() error {
	if !f.LacksSnapshot {
		return nil
	}
	return Fatal("", plugins.ReasonConfig, "use consistency: split",
		"the server is %s, where weft cannot give all connections the same view", f.Name)
}
