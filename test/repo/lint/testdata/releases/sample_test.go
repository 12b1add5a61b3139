package sample

// The data is that of weft 0.4.0.
