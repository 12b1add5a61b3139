package sqoop

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// export translates sqoop export.
func (t *translation) export(ctx context.Context) error {
	mode := t.Options["update-mode"]
	switch {
	case mode != "" && mode != "updateonly" && mode != "allowinsert":
		return refuse("--update-mode", "", "want updateonly or allowinsert")
	case t.has("direct") && !t.has("update-key") && !t.has("driver"):
		return refuse("--direct", `remove it; if NULL is \N in the files, add --input-null-string '\\N' --input-null-non-string '\\N'`,
			"the loader of the database has its own rules for NULL, escapes and existing keys")
	case t.has("escaped-by"):
		return refuse("--escaped-by", options["input-escaped-by"].refusal, "weft does not have this option in an export")
	}
	load := &t.job.Load
	load.Writer = t.server.with(Settings{"table": t.tableSetting(t.Options["table"])})
	if t.has("columns") {
		load.Writer.Settings["column"] = t.list("columns")
	}
	target, err := t.site.Columns(ctx, load.Writer)
	if err != nil {
		return err
	}
	load.Writer.Settings["column"] = namesOf(target)
	if err := t.chooseZone(ctx, target); err != nil {
		return err
	}
	columns, err := t.classify(target)
	if err != nil {
		return err
	}
	if t.has("hcatalog-table") {
		err = t.readHive(load, target)
	} else {
		err = t.readText(ctx, load, columns)
	}
	if err != nil {
		return err
	}
	if t.system.plugin == mysql {
		if err := t.warnOfDefaults(ctx); err != nil {
			return err
		}
	}
	return t.update(ctx, load, columns)
}

// warnOfDefaults says that MySQL fills a DATETIME with the time in UTC, if its sessions usually have another zone.
func (t *translation) warnOfDefaults(ctx context.Context) error {
	if err := t.askServerZone(ctx); err != nil || t.serverZone == utc || t.UTCSession {
		return err
	}
	t.warn("--utc-session turns this warning off", "weft's session of MySQL is in UTC, so a default or a trigger that puts the current time into a DATETIME gives the time in UTC")
	return nil
}

// readHive sets the reader of --hcatalog-table, which matches columns by name.
func (t *translation) readHive(load *Load, target []plugins.Column) error {
	database, name := t.hiveName("")
	load.Reader = Side{"hive", Settings{"table": database + "." + name, "column": namesOf(target)}}
	keys, values, err := t.partition()
	for i := range keys {
		if strings.ContainsAny(values[i], `'\`) || !plainName().MatchString(keys[i]) {
			return refuse("partition "+keys[i], "select it with --reader partitionFilter=...", "its name or its value has a special character")
		}
		keys[i] += " = '" + values[i] + "'"
	}
	if len(keys) > 0 {
		load.Reader.Settings["partitionFilter"] = strings.Join(keys, " and ")
	}
	return err
}
