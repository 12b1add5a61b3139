// Package safefile replaces a file that people also edit by hand. It writes all at once, keeps the mode and the line ends,
// and refuses a file that has changed meanwhile.
package safefile
