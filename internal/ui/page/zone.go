package page

import (
	"cmp"
	"html/template"
	"time"
)

// SetZone sets the zone in which all templates show times. nil stands for that of this machine, which is the default.
func (k *Kit) SetZone(zone *time.Location) { k.zone.Store(zone) }

// Zone returns the zone in which the templates show times.
func (k *Kit) Zone() *time.Location { return cmp.Or(k.zone.Load(), time.Local) }

// timeFunctions are those that templates can call to show a time.
func (k *Kit) timeFunctions() template.FuncMap {
	return template.FuncMap{
		"time":  k.moment,
		"clock": func(t time.Time, layout string) string { return t.In(k.Zone()).Format(layout) },
		"zone":  k.zoneLabel,
	}
}

// moment formats a time with its date.
func (k *Kit) moment(t time.Time) template.HTML {
	if t.IsZero() {
		return unknown
	}
	t = t.In(k.Zone())
	return template.HTML(`<time datetime="` + t.Format(time.RFC3339) + `" title="UTC` + t.Format("-07:00") + `">` + t.Format(time.DateTime) + `</time>`)
}

// zoneLabel names the zone, as in "Asia/Shanghai (UTC+08:00)".
func (k *Kit) zoneLabel() string {
	zone := k.Zone()
	offset := "UTC" + time.Now().In(zone).Format("-07:00")
	switch zone.String() {
	case "UTC":
		return "UTC"
	case "Local":
		return offset
	}
	return zone.String() + " (" + offset + ")"
}
