//go:build long

package elasticsearch

func init() { *versions = "opensearch2,elasticsearch8" }
