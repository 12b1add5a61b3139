// Package numeric counts the digits of decimals, tells whether a column has room for them, and reads plain numbers fast.
package numeric
