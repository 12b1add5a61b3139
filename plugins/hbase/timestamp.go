package hbase

import (
	"fmt"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
)

// parseTimestamp reads the timestamp of a cell: milliseconds since 1970, or a date and time in a zone.
func parseTimestamp(text string, zone *time.Location) (int64, error) {
	if millis, err := strconv.ParseInt(text, 10, 64); err == nil {
		return millis, checkTimestamp(millis)
	}
	usual := text
	if n := len(time.DateTime); len(text) == n+4 && text[n] == ' ' { // "yyyy-MM-dd HH:mm:ss SSS" of FlinkX and DataX
		usual = text[:n] + "." + text[n+1:]
	}
	for _, layout := range []string{time.DateTime, time.DateOnly, time.RFC3339, "2006-01-02T15:04:05"} {
		if t, err := time.ParseInLocation(layout, usual, zone); err == nil {
			return t.UnixMilli(), checkTimestamp(t.UnixMilli())
		}
	}
	return 0, fmt.Errorf("%.60q is not a timestamp: milliseconds since 1970 or a time such as 2024-05-31 18:00:00 are expected", text)
}

func checkTimestamp(millis int64) error {
	if millis < 0 || millis == hbaseclient.ServerTime {
		return fmt.Errorf("the timestamp %d is outside the range of HBase, which begins in 1970", millis)
	}
	return nil
}
