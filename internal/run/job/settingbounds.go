package job

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// bound is one number of a Setting that has limits.
type bound struct {
	path     string
	value    int64
	min, max int64
}

// SettingProblem is a value of a Setting out of range.
type SettingProblem struct{ Path, Text string }

// Problems returns the values that are out of range or malformed.
func (s *Setting) Problems() []SettingProblem {
	var list []SettingProblem
	for _, b := range s.bounds() {
		if b.value < b.min || b.value > b.max {
			list = append(list, SettingProblem{b.path, fmt.Sprintf("%s is %d: must be %d to %d", jsonconfig.KeyName(b.path), b.value, b.min, b.max)})
		}
	}
	switch s.Verify {
	case VerifyOff, VerifyCount, VerifyChecksum:
	default:
		list = append(list, SettingProblem{"verify", fmt.Sprintf("verify is %q: must be off, count or checksum", string(s.Verify))})
	}
	switch s.Consistency {
	case plugins.ConsistencyAuto, plugins.ConsistencySnapshot, plugins.ConsistencySplit, plugins.ConsistencyNone:
	default:
		list = append(list, SettingProblem{"consistency", fmt.Sprintf("consistency is %q: must be auto, snapshot, split or none", string(s.Consistency))})
	}
	if s.OnSnapshotLoss != LossFail && s.OnSnapshotLoss != LossDegrade {
		list = append(list, SettingProblem{"onSnapshotLoss", fmt.Sprintf("onSnapshotLoss is %q: must be fail or degrade", string(s.OnSnapshotLoss))})
	}
	if !slices.Contains([]string{"", RefuseLoadedFiles, SkipLoadedFiles, ReloadLoadedFiles, ReplaceLoadedFiles}, s.LoadedFiles) {
		list = append(list, SettingProblem{"loadedFiles", fmt.Sprintf("loadedFiles is %q: must be refuse, skip, reload or replace", s.LoadedFiles)})
	}
	if s.OnTableError != "" && s.OnTableError != ContinueTables && s.OnTableError != StopTables {
		list = append(list, SettingProblem{"onTableError", fmt.Sprintf("onTableError is %q: must be continue or stop", string(s.OnTableError))})
	}
	if s.Zone == "" || strings.EqualFold(s.Zone, "CST") {
		list = append(list, SettingProblem{"timezone", fmt.Sprintf("time zone %q is ambiguous: write Asia/Shanghai or America/Chicago", s.Zone)})
	} else if _, err := time.LoadLocation(s.Zone); err != nil {
		list = append(list, SettingProblem{"timezone", fmt.Sprintf("time zone %q is not known: write a name such as Asia/Shanghai", s.Zone)})
	}
	if !jobsetting.IsSessionZone(s.SessionZone) {
		list = append(list, SettingProblem{jobsetting.SessionZoneKey,
			fmt.Sprintf("time zone %q is not known: write server, an offset such as +08:00, or a name such as Asia/Shanghai", s.SessionZone)})
	}
	for _, acl := range [][2]string{{"yarn.viewAcl", s.YARN.ViewACL}, {"yarn.modifyAcl", s.YARN.ModifyACL}} {
		if !validACL(acl[1]) {
			list = append(list, SettingProblem{acl[0], fmt.Sprintf("%s is %q: write users, one space and groups, as in \"user1,user2 group1,group2\"", jsonconfig.KeyName(acl[0]), acl[1])})
		}
	}
	for _, d := range []struct {
		path       string
		value, min jsonconfig.Duration
	}{
		{"unitInterval", s.UnitInterval, jsonconfig.Duration(time.Second)},
		{"stallAfter", s.StallAfter, jsonconfig.Duration(time.Second)},
		{"timeout.call", s.Timeout.Call, jsonconfig.Duration(time.Millisecond)},
		{"every", s.Every, 0},
		{"timeout.run", s.Timeout.Run, 0},
		{"dirty.deadline", s.Dirty.Deadline, jsonconfig.Duration(time.Millisecond)},
		{"timeout.cluster", s.Timeout.Cluster, jsonconfig.Duration(time.Second)},
	} {
		if d.value < d.min {
			list = append(list, SettingProblem{d.path, fmt.Sprintf("%s is %v: must be at least %v", jsonconfig.KeyName(d.path), time.Duration(d.value), time.Duration(d.min))})
		}
	}
	return list
}

// validACL rejects a list that YARN would misread. YARN reads everything after the first
// space as groups.
func validACL(acl string) bool {
	users, groups, _ := strings.Cut(acl, " ")
	return !strings.HasSuffix(users, ",") && !strings.ContainsAny(groups, " \t\r\n")
}

// MaxChannel is the largest speed.channel.
const MaxChannel = 10_000

func (s *Setting) bounds() []bound {
	y := &s.YARN
	return []bound{
		{"speed.channel", int64(s.Channel), 1, MaxChannel},
		{"unitBytes", s.UnitBytes, 1, 1 << 50},
		{"maxRowBytes", int64(s.MaxRowBytes), 1 << 10, 1 << 30},
		{"maxAttempts", int64(s.MaxAttempts), 1, 1000},
		{"yarn.containerMemoryMiB", int64(y.ContainerMemoryMiB), 0, 1 << 24},
		{"yarn.masterMemoryMiB", int64(y.MasterMemoryMiB), 256, 1 << 24},
		{"yarn.vcores", int64(y.VCores), 1, 1024},
		{"yarn.slots", int64(y.Slots), 1, 256},
		{"yarn.maxMasterAttempts", int64(y.MaxMasterAttempts), 1, 100},
	}
}
