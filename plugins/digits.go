package plugins

// Digits are those that some numbers need. Zeros at either end do not count.
type Digits struct {
	// Whole is the most digits before the point, and Fraction the most after it.
	Whole    int `json:"whole,omitempty"`
	Fraction int `json:"fraction,omitempty"`
	// HasNaN says that a value is NaN or an infinity.
	HasNaN bool `json:"nan,omitempty"`
	// IsUnknown says that the source cannot be asked, and that the run cannot start again with a wider type.
	IsUnknown bool `json:"unknown,omitempty"`
}

// Sizing says that the type of a target's column follows from the Digits of its source.
type Sizing struct {
	// IsNew says that the run chooses the type afresh. The engine then measures the source, and calls Map again.
	IsNew bool `json:"new,omitempty"`
	// WhyText says why the run chooses a text. It has no value of a row.
	WhyText string `json:"-"`
	// MostDigits limits each value of a decimal without a precision. An integer may have MostIntegerDigits instead.
	MostDigits        int `json:"most_digits,omitempty"`
	MostIntegerDigits int `json:"most_integer_digits,omitempty"`
}
