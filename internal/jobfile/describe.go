package jobfile

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/plugins"
)

// JobSettings describes the keys of job.setting, with weft's own defaults.
func JobSettings() []plugins.Setting {
	native := defaultShape()
	return jsonconfig.Flatten(jsonconfig.Describe(&oldSetting{nativeSetting: *native, Speed: oldSpeed{nativeSpeed: native.Speed}}), "")
}

// SiteSettings describes the keys of a site file.
func SiteSettings() []plugins.Setting {
	list, ofJob := jsonconfig.Flatten(jsonconfig.Describe(siteconf.New()), ""), JobSettings()
	for i, s := range list {
		key, ok := strings.CutPrefix(s.Key, "job.")
		if at := slices.IndexFunc(ofJob, func(j plugins.Setting) bool { return j.Key == key || j.Key == "speed."+key }); ok && at >= 0 {
			list[i] = ofJob[at]
			list[i].Key = s.Key
		}
	}
	return list
}

// defaultShape returns the job.setting that a native job has without one.
func defaultShape() *nativeSetting {
	s := siteconf.New().Setting()
	return &nativeSetting{Speed: nativeSpeed{Channel: &s.Channel}, UnitBytes: &s.UnitBytes, UnitInterval: &s.UnitInterval,
		MaxRowBytes: &s.MaxRowBytes, Verify: &s.Verify, Consistency: &s.Consistency, OnLoss: &s.OnSnapshotLoss,
		StallAfter: &s.StallAfter, MaxAttempts: &s.MaxAttempts, Zone: &s.Zone,
		YARN: s.YARN, AM: s.AM, Timeout: s.Timeout, Dirty: dirtyShape{DirtyTable: s.Dirty.DirtyTable}}
}
