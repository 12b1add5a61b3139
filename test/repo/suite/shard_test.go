package main

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestShardsShareAllSuitesEqually(t *testing.T) {
	var whole plan
	for i := range 40 {
		whole.long = append(whole.long, suite{key: suiteKey{dir: fmt.Sprint("p", i), part: "long"}, usual: timing{wall: time.Duration(1+i%8) * time.Minute}})
	}
	whole.short, whole.long = whole.long[:5], whole.long[5:]
	runs := map[suiteKey]int{}
	var times []time.Duration
	for number := 1; number <= 3; number++ {
		own := shard{number, 3}.of(whole)
		times = append(times, 0)
		for _, s := range slices.Concat(own.short, own.long) {
			runs[s.key]++
			times[number-1] += s.usual.wall
		}
	}
	for _, s := range slices.Concat(whole.short, whole.long) {
		if runs[s.key] != 1 {
			t.Errorf("%s runs %d times", s.key, runs[s.key])
		}
	}
	if slices.Max(times)-slices.Min(times) > time.Minute {
		t.Errorf("the shards take %v", times)
	}
}

func TestShardMustExist(t *testing.T) {
	for _, text := range []string{"0/3", "4/3", "3", "a/b", "1/3/4"} {
		if _, err := parseArguments([]string{"all", "-shard", text}); err == nil {
			t.Errorf("SHARD=%s is taken", text)
		}
	}
}
