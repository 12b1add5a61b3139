// Package numeric counts the digits of decimals, and reads plain numbers fast.
package numeric
