// Package location turns a URL, a local path or the name of a connection into a plugin with its settings.
package location
