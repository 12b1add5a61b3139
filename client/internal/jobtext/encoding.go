package jobtext

import (
	"cmp"
	"reflect"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/client/internal/apierror"
)

// checkUTF8 refuses the value of a key if a text in it is not UTF-8. JSON replaces such bytes, so the job would get another
// path, table or condition than the command has. The error names only the key, because the value may be a secret.
func checkUTF8(key string, value reflect.Value) (err error) {
	switch value.Kind() {
	case reflect.String:
		if !utf8.ValidString(value.String()) {
			return apierror.Usage(key, "convert the command, for example with iconv -f GB18030 -t UTF-8. Give its files and their folders names in UTF-8",
				"this setting has a text that is not UTF-8")
		}
	case reflect.Interface, reflect.Pointer:
		return checkUTF8(key, value.Elem())
	case reflect.Slice:
		for _, item := range value.Seq2() {
			err = cmp.Or(err, checkUTF8(key, item))
		}
	case reflect.Map:
		for name, item := range value.Seq2() {
			err = cmp.Or(err, checkUTF8(key, name), checkUTF8(name.String(), item))
		}
	case reflect.Struct:
		if m, isMember := reflect.TypeAssert[Member](value); isMember {
			return cmp.Or(checkUTF8(key, reflect.ValueOf(m.Key)), checkUTF8(m.Key, reflect.ValueOf(m.Value)))
		}
	}
	return err
}
