package special

import (
	"encoding/binary"
	"math"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/plugins"
)

// This file converts between a POINT of MySQL and a geo_point of Elasticsearch.

// Point is a place on the earth, in degrees.
type Point struct{ longitude, latitude float64 }

// IsBinaryPoint reports whether a column may have points of MySQL or MariaDB.
func IsBinaryPoint(c plugins.Column) bool {
	return c.Kind == plugins.KindBytes && (strings.EqualFold(c.SourceType, "point") || strings.EqualFold(c.SourceType, "geometry"))
}

// IsJSONPoint reports whether a column is a geo_point.
func IsJSONPoint(c plugins.Column) bool {
	return c.Kind == plugins.KindJSON && c.SourceType == "geo_point"
}

// TakesDegrees reports whether the coordinates of a reference system are those of a geo_point. SRID 0 has no unit.
func TakesDegrees(srid uint32) bool {
	const wgs84 = 4326
	return srid == 0 || srid == wgs84
}

// MySQL stores the SRID, and then well-known binary with the longitude first.
const (
	storedBytes = 25
	header      = "\x01\x01\x00\x00\x00" // a point in little-endian
)

func (p Point) isOnEarth() bool { return math.Abs(p.longitude) <= 180 && math.Abs(p.latitude) <= 90 }

// ParseStoredPoint reads the bytes of MySQL. ok is false for another shape, and for a system whose units may not be degrees.
func ParseStoredPoint(stored []byte) (p Point, ok bool) {
	if len(stored) != storedBytes || string(stored[4:9]) != header {
		return p, false
	}
	p.longitude = math.Float64frombits(binary.LittleEndian.Uint64(stored[9:]))
	p.latitude = math.Float64frombits(binary.LittleEndian.Uint64(stored[17:]))
	return p, TakesDegrees(binary.LittleEndian.Uint32(stored)) && p.isOnEarth()
}

// AppendStored appends the bytes of MySQL.
func (p Point) AppendStored(dst []byte, srid uint32) []byte {
	dst = append(binary.LittleEndian.AppendUint32(dst, srid), header...)
	dst = binary.LittleEndian.AppendUint64(dst, math.Float64bits(p.longitude))
	return binary.LittleEndian.AppendUint64(dst, math.Float64bits(p.latitude))
}

// AppendJSON appends [longitude, latitude].
func (p Point) AppendJSON(dst []byte) []byte {
	dst = strconv.AppendFloat(append(dst, '['), p.longitude, 'f', -1, 64)
	dst = strconv.AppendFloat(append(dst, ','), p.latitude, 'f', -1, 64)
	return append(dst, ']')
}

// ParseJSONPoint reads the value of a geo_point. ok is false for several points, for one with a height, and for a geohash, which is an area.
func ParseJSONPoint(text []byte) (p Point, ok bool) {
	value := gjson.ParseBytes(text)
	if strings.EqualFold(value.Get("type").Str, "point") { // GeoJSON
		value = value.Get("coordinates")
	}
	if list := value.Array(); len(list) == 2 {
		return parseDegrees(list[0].Raw, list[1].Raw)
	}
	if members := value.Map(); len(members) == 2 {
		return parseDegrees(members["lon"].String(), members["lat"].String())
	}
	if latitude, longitude, hasComma := strings.Cut(value.Str, ","); hasComma {
		return parseDegrees(longitude, latitude)
	}
	words := strings.FieldsFunc(value.Str, func(r rune) bool { return r == ' ' || r == '(' || r == ')' })
	if len(words) == 3 && strings.EqualFold(words[0], "point") { // well-known text
		return parseDegrees(words[1], words[2])
	}
	return p, false
}

func parseDegrees(longitude, latitude string) (p Point, ok bool) {
	var err error
	if p.longitude, err = strconv.ParseFloat(strings.TrimSpace(longitude), 64); err != nil {
		return p, false
	}
	p.latitude, err = strconv.ParseFloat(strings.TrimSpace(latitude), 64)
	return p, err == nil && p.isOnEarth()
}
