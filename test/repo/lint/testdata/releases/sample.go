package sample

// The record of weft 0.4.0 has no key. // refused

// It is empty in the plans of 0.9.0. // refused

const hint = "0.6.0" // refused

var others = []string{"10.0.1.0", "0.1.0.0", "0.0.0.0", "20.1.0", "0.5", "an earlier weft"}
