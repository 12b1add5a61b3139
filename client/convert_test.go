package client

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The compiler checks a conversion such as Load(v). These functions name each field, so they could forget a new one.
func TestConversionsKeepAllFields(t *testing.T) {
	for _, convert := range []any{
		func(c Catalogue) any { c.schemas = map[string][]plugins.Table{}; return c.internal() },
		CleanOptions.internal, ConnectionEdit.internal, ConnectionValue.internal, CopyOptions.internal,
		DiffOptions.internal, FindOptions.internal, ScheduleOptions.internal, SqoopOptions.internal,
		func(o RetireOptions) any { o.Job = publicJob(new(jobload.Job)); return o.internal() },
		publicCatalogue, publicCleanReport, publicColumnMap, publicCopy, publicCopyOptions, publicDescription, publicDiff,
		publicDirtyReplay, publicDirtyRows, publicError, publicHead, publicJobSummary, publicMappedColumn, publicPassword,
		publicPlan, publicPreview, publicSchedule, publicTableDiff, publicTablePlan, publicTableVerification, publicVerification,
	} {
		checkConversion(t, convert, 0)
	}
	checkConversion(t, StartOptions.internal, 1) // Detach
	checkConversion(t, publicStartPosition, 1)   // Point
}

// checkConversion converts a struct in which all exported fields are set. leftOut counts those that the result lacks.
func checkConversion(t *testing.T, convert any, leftOut int) {
	t.Helper()
	f := reflect.ValueOf(convert)
	from := reflect.New(f.Type().In(0)).Elem()
	fill(from)
	to := reflect.ValueOf(f.Call([]reflect.Value{from})[0].Interface())
	for field, value := range to.Fields() {
		if value.IsZero() {
			t.Errorf("%s becomes a %s without %s", from.Type(), to.Type(), field.Name)
		}
	}
	fields := from.NumField()
	for _, value := range from.Fields() {
		if value.IsZero() { // it is private to its package
			fields--
		}
	}
	if fields-leftOut > to.NumField() {
		t.Errorf("%s has a field that %s lacks", from.Type(), to.Type())
	}
}

// fill gives a value, or each exported field of a struct, something other than zero.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			v.Set(reflect.ValueOf(time.Unix(1, 0)))
			return
		}
		if v.Type() == reflect.TypeFor[plugins.Advice]() {
			v.Set(reflect.ValueOf(remedy.Hint("%s", remedy.Resume)))
			return
		}
		for _, field := range v.Fields() {
			if field.CanSet() {
				fill(field)
			}
		}
	case reflect.Bool:
		v.SetBool(true)
	case reflect.String:
		v.SetString("x")
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 0, 0))
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case reflect.Func:
		v.Set(reflect.MakeFunc(v.Type(), nil))
	case reflect.Interface:
		v.Set(reflect.ValueOf(io.EOF))
	default:
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
}

// A caller asks for an *Error, however the internal package has returned its error.
func TestEachErrorBecomesAnError(t *testing.T) {
	refusal := apierror.Refusal("job", "a hint", "it is wrong")
	for _, err := range []error{refusal, fmt.Errorf("load: %w", refusal), apierror.Usage("job", "a hint", "it is wrong"), exported(refusal)} {
		if e, ok := errors.AsType[*Error](exported(err)); !ok || e.Code != string(errcode.Usage) || e.Hint != "a hint" {
			t.Errorf("%v becomes %#v", err, exported(err))
		}
	}
	if err := exported(nil); err != nil {
		t.Errorf("no error becomes %#v", err)
	}
}
