package oracle

import (
	"reflect"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/configurations"
	"github.com/sijms/go-ora/v2/converters"
	"github.com/sijms/go-ora/v2/network"
)

// go-ora has no API for the size and the progress of a fetch, the whole description of a column,
// character sets, encryption, or the logins in a wallet. This file reaches the fields by name. Tests
// fail if a new version of the driver changes one of them.

func field[T any](of any, name string) *T {
	f := reflect.ValueOf(of).Elem().FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface().(*T)
}

func optionsOf(c *ora.Connection) *configurations.ConnectionConfig {
	return *field[*configurations.ConnectionConfig](c, "connOption")
}

func sessionOf(c *ora.Connection) *network.Session { return *field[*network.Session](c, "session") }

func charsetsOf(c *ora.Connection) charsets {
	n := *field[*ora.TCPNego](c, "tcpNego")
	return charsets{n.ServerCharset, n.ServernCharset}
}

// setConverters sets the converters of the database's two character sets.
func setConverters(c *ora.Connection, database, national converters.IStringConverter) {
	*field[converters.IStringConverter](c, "sStrConv"), *field[converters.IStringConverter](c, "nStrConv") = database, national
}

// replacementOf returns the character that the driver makes of unknown bytes.
func replacementOf(c converters.IStringConverter) *int { return field[int](c, "dReplace") }

func isEncrypted(c *ora.Connection) bool {
	return sessionOf(c).Context.AdvancedService.CryptAlgo != nil
}

// credentialsOf returns connect string, user and password of each login in a wallet.
func credentialsOf(w *configurations.Wallet) (list [][3]string) {
	for _, c := range *field[[]configurations.WalletCredential](w, "credentials") {
		list = append(list, [3]string{*field[string](&c, "dsn"), *field[string](&c, "username"), *field[string](&c, "password")})
	}
	return list
}

func columnsOf(s *ora.Stmt) []ora.ParameterInfo { return *field[[]ora.ParameterInfo](s, "columns") }

func fetchSizeOf(s *ora.Stmt) *int { return field[int](s, "_noOfRowsToFetch") }

func hasMoreRows(s *ora.Stmt) bool { return *field[bool](s, "_hasMoreRows") }

func isQuery(s *ora.Stmt) bool { return *field[ora.StmtType](s, "stmtType") == ora.SELECT }

// parsedRowsOf returns the complete rows of the current fetch.
func parsedRowsOf(d *ora.DataSet) *[]ora.Row {
	return field[[]ora.Row](&(*field[[]ora.ResultSet](d, "resultSets"))[0], "rows")
}

// input is the driver's buffer for the current answer. The driver parses at the offset next. It
// jumps to afterBreak when the server interrupts the answer with an error.
type input struct {
	data             *[]byte
	next, afterBreak *int
}

func inputOf(c *ora.Connection) input {
	s := sessionOf(c)
	return input{field[[]byte](s, "inBuffer"), field[int](s, "index"), field[int](s, "breakIndex")}
}

func (in input) dropParsed() {
	n := *in.next
	*in.data, *in.next, *in.afterBreak = (*in.data)[n:], 0, max(*in.afterBreak-n, 0)
}
