// Package connect logs in to a location. It finds the password of the login, and lists the tables.
package connect
