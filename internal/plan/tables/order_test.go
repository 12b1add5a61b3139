package tables

import (
	"fmt"
	"testing"
)

func TestOnlyTheDependencyThatClosesACycleIsDropped(t *testing.T) {
	parents := map[int][]int{0: {1}, 1: {2}, 2: {0, 3}, 4: {2, 3}}
	var dropped []int
	breakCycles(parents, 5, func(child, parent int) { dropped = append(dropped, child, parent) })
	if got := fmt.Sprint(parents, dropped); got != "map[0:[1] 1:[2] 2:[3] 4:[2 3]] [2 0]" {
		t.Error(got)
	}
}
