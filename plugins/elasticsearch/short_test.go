//go:build !long

package elasticsearch

const defaultVersions = "opensearch2"
