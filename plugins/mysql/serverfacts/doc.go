// Package serverfacts has what weft knows about MySQL and MariaDB without asking them: what each version and each storage
// engine can do, the names and sizes of types, what sql_mode changes, and what a grant shows.
package serverfacts
