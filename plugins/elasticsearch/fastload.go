package elasticsearch

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// savedSettings is the key in the mapping's _meta under which the index itself keeps its
// settings during a load. So any later process can restore them, also one of another run.
const savedSettings = "weft_settings_before_load"

// beginFastLoad saves refresh interval and replica count, and then turns both off.
// The index then has one copy, so a failed server also loses older documents. If all processes of the run die, that lasts
// until a resume, or until the next run with fastLoad.
func (w *writer) beginFastLoad(ctx context.Context) error {
	if !w.config.FastLoad {
		return nil
	}
	x, err := w.preparedIndex(ctx)
	if err != nil {
		return err
	}
	fast := object{"refresh_interval": "-1", "number_of_replicas": "0"}
	if meta := metaOf(x); meta[savedSettings] == nil {
		saved := object{}
		for key := range fast {
			saved[key] = x.settings.Get(key).Value() // null restores the default
		}
		meta[savedSettings] = saved
		if err := w.putMapping(ctx, x, object{"_meta": meta}); err != nil {
			return err
		}
	}
	return w.putSettings(ctx, x, fast)
}

// RestoreSettings is plugins.TargetInfo.RestoreSettings.
func (w *writer) RestoreSettings(ctx context.Context) error {
	if !w.config.FastLoad {
		return nil
	}
	x, err := w.findIndex(ctx, w.config.Index)
	if x == nil {
		return err
	}
	meta := metaOf(x)
	if meta[savedSettings] == nil {
		return nil
	}
	if err := w.putSettings(ctx, x, meta[savedSettings]); err != nil {
		return err
	}
	delete(meta, savedSettings)
	return w.putMapping(ctx, x, object{"_meta": meta})
}

// metaOf returns all of _meta, because the server replaces it as a whole.
func metaOf(x *index) object { return membersOf(x.mapping.Get("_meta")) }

func (w *writer) putSettings(ctx context.Context, x *index, settings any) error {
	_, err := w.client.call(ctx, "change the settings of index "+x.name, "PUT", pathOf(x.name)+"/_settings", object{"index": settings})
	return err
}

// losses is plugins.TargetInfo.Losses.
func (w *writer) losses() []plugins.Loss {
	if !w.config.FastLoad {
		return nil
	}
	return []plugins.Loss{{Code: "fast_load", Message: "fastLoad has turned the replicas off, so a failed server may have lost documents"}}
}
