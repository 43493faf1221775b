package httpapi

import (
	"errors"
	"testing"
)

func TestParseCheckAndParseSettle(t *testing.T) {
	check, err := ParseCheck("domain=shop&user=header:X-User&hits=3")
	if err != nil || check.Domain != "shop" || check.Descriptors[0].Entries[0].Value != "header:X-User" || *check.Descriptors[0].Hits != 3 {
		t.Errorf("have %+v, %v", check, err)
	}
	settle, err := ParseSettle("domain=shop&user=ann&estimate=3&actual=10")
	if err != nil || *settle.Descriptors[0].Hits != 7 {
		t.Errorf("have %+v, %v", settle, err)
	}
	if _, err := ParseCheck("user=ann"); !errors.Is(err, ErrBadRequest) {
		t.Errorf("without a domain: have %v", err)
	}
}
