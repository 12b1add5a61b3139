package schema

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestColumnThatIsCalledAMaskIsRefused(t *testing.T) {
	source := newPhones(t).URL() + "/t"
	for _, column := range []string{"phone_masked='***'", "maskedPhone=regexp_replace(phone, '.', '*')", "phone_redacted=md5(phone)"} {
		dbrig.Says(t, []string{"copy", source, "-", "--column", column}, 2, "--drop phone")
		dbrig.Says(t, []string{"copy", source, "-", "--column", column, "--drop=phone"}, 0)
	}
}

func TestLabelBesideASimilarColumnPasses(t *testing.T) {
	file := rig.File(t, "t.csv", "id,state\n1,a\n")
	dbrig.Says(t, []string{"copy", file, "-", "--column=stage='prod'", "--column=state_masked=state = 'x'", "--column=masked_id='N'"},
		0, "1,a,prod,false,N", `does not replace "state"`)
}

func TestClearCopyOfAMaskedColumnIsRefused(t *testing.T) {
	source := newPhones(t).URL() + "/t"
	for _, column := range []string{"tel=phone", "n=upper(trim(`phone`))"} {
		dbrig.Says(t, []string{"copy", source, "-", "--mask=phone", "--column", column}, 2, "would get its clear values", "--rename phone=phone")
	}
	dbrig.Says(t, []string{"copy", source, "-", "--column=phone=md5(phone)", "--column=tel=phone"}, 2, "would get its clear values", "--rename phone=phone")
	dbrig.Says(t, []string{"copy", source, "-", "--column=hidden=mask(phone)", "--drop=phone", "--column=tel=phone"}, 2, "would get its clear values", "--rename phone=tel")
	for row, flags := range map[string][]string{
		"1,a,1,x": {"--column=hidden=mask(phone)", "--rename=phone=tel"},
		"1,x,1,a": {"--mask=phone", "--column=tel=phone", "--rename=phone=phone"},
		"1,x,1,x": {"--mask=phone", "--column=tel=mask(phone)"},
		"1,x,1,1": {"--mask=phone", "--column=digits=length(phone)"},
		"661,1,a": {"--column=phone=md5(phone)", "--column=tel=phone", "--rename=phone=phone"},
	} {
		dbrig.Says(t, append([]string{"copy", source, "-"}, flags...), 0, row)
	}
}

func TestAllRenamedColumnsAreNamedAtOnce(t *testing.T) {
	for _, target := range [][]string{{dbrig.NewSQLite(t).URL()}, {t.TempDir(), "--format=csv"}, {t.TempDir(), "--format=parquet"}} {
		source := newPhones(t)
		command := append([]string{"copy", "--append", source.URL() + "/t"}, target...)
		dbrig.Says(t, command, 0)
		source.Exec("ALTER TABLE t RENAME phone TO mobile", "ALTER TABLE t RENAME n TO number", "UPDATE t SET id = 2")
		dbrig.Says(t, command, 2, "--rename mobile=phone --rename number=n")
		dbrig.Says(t, append(command, "--rename=mobile=phone", "--rename=number=n"), 0, "1 written")
	}
}
