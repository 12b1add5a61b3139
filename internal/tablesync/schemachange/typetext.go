package schemachange

import (
	"strconv"
	"strings"
)

// SplitType returns a declared type in lower case without its parentheses, and the numbers that begin them:
// "decimal unsigned" and 10, 2 for DECIMAL(10,2) UNSIGNED.
func SplitType(declared string) (name string, numbers []int) {
	before, rest, _ := strings.Cut(strings.ToLower(declared), "(")
	end := strings.LastIndexByte(rest, ')')
	for argument := range strings.SplitSeq(rest[:max(end, 0)], ",") {
		digits, _, _ := strings.Cut(strings.TrimSpace(argument), " ")
		n, err := strconv.Atoi(digits)
		if err != nil {
			break
		}
		numbers = append(numbers, n)
	}
	return strings.Join(strings.Fields(before+" "+rest[end+1:]), " "), numbers
}

// SameType reports whether two declared types differ at most in case and spaces. Types with quotes must be equal.
func SameType(a, b string) bool {
	if strings.ContainsAny(a, `'"`) {
		return a == b
	}
	return strings.EqualFold(strings.ReplaceAll(a, " ", ""), strings.ReplaceAll(b, " ", ""))
}
