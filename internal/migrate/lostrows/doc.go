// Package lostrows finds the rows that the first sync of an SQL table would delete, because only the target has their keys.
// An application may need them, as it needs the history of its migrations, which differs between the systems.
// It also finds the rows that this sync would change or delete while a table outside of the job refers to them.
package lostrows
