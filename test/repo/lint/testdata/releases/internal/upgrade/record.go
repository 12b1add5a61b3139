package upgrade

// The record of weft 0.4.0 has no key.
