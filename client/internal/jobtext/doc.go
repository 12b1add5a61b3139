// Package jobtext writes job files for people, and changes a piece of one without touching its comments and its layout.
package jobtext
