// Package sqlconfig has the settings that the writers of all SQL databases share, and validates them. The config of a
// plugin embeds Config.
package sqlconfig
