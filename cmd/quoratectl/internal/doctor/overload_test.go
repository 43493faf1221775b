package doctor

import (
	"slices"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestAnOverloadNamesItsBottleneck(t *testing.T) {
	var have []string
	for _, c := range checkOverload([]*quoratev1.Region{
		{Name: "ap"},
		{Name: "eu", Overloads: map[string]string{"eu-2": "redis", "eu-1": "redis"}},
		{Name: "us", Overloads: map[string]string{"us-1": "agent"}},
	}) {
		have = append(have, c.Found)
	}
	want := []string{
		"us is shedding requests because its agents lack CPU (us-1)",
		"eu is shedding requests because its Redis cannot keep up (eu-1, eu-2)",
	}
	if !slices.Equal(have, want) {
		t.Errorf("want %q, have %q", want, have)
	}
}
