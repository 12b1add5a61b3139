package client

import (
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// Plugins describes the built-in plugins and those of the options, with all their settings, by name.
func (c *Client) Plugins() []plugins.Description {
	var list []plugins.Description
	for _, p := range c.env.Registry.List() {
		list = append(list, jsonconfig.DescribePlugin(p))
	}
	return list
}

// JobSettings describes the keys of job.setting.
func JobSettings() []plugins.Setting { return jobfile.JobSettings() }
