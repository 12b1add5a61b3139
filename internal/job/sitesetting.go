package job

import "github.com/weft-hadoop/weft/plugins"

// Setting returns the setting of a native job that has none of its own.
func (s *Site) Setting() Setting {
	setting := s.defaults(plugins.DialectNative)
	s.override(&setting)
	return setting
}
