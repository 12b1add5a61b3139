// Package lake has what the table formats Iceberg and Paimon share. Both keep immutable data files and manifests in the
// folder of a table, name their fields by ids, and may list the table in a Hive metastore.
//
//	Files       reads and writes the files of a table by their locations
//	FileReader  reads a data file in the present types of the table
//	Fence       stops the attempts of an earlier generation
//	Store       keeps texts, such as the ledger, beside the snapshots
//	Metastore   finds and locks the table
package lake
