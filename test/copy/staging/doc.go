// Package staging tests copies for a staging database: conditions for single tables, subsets and unique masks.
package staging
