package rules

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func enforcedUser(value, enforcement string) string {
	const format = "{key: user, value: '%s', rate_limit: {unit: hour, requests_per_unit: 9, quota: {enforcement: %s}}}"
	return fmt.Sprintf(format, value, enforcement)
}

func (e *ruleEditor) editAndWant(t *testing.T, descriptors []string, generations map[string]uint64) {
	t.Helper()
	if err := e.edit(descriptors...); err != nil {
		t.Fatal(err)
	}
	for user, want := range generations {
		if k := e.key(user); GenerationOf(k) != want {
			t.Errorf("version %d has the key %s, want generation %d", e.version, k, want)
		}
	}
}

func TestAKeyKeepsItsGenerationUnderARuleThatWasReset(t *testing.T) {
	general := enforcedUser("", "strict")
	want := map[string]uint64{"ab": 0, "ax": 0, "xb": 2, "z": 2}
	var e ruleEditor
	e.editAndWant(t, []string{enforcedUser("", "local_first"), enforcedUser("a*", "strict")}, nil)
	e.editAndWant(t, []string{general, enforcedUser("a*", "strict")}, want)
	for _, value := range []string{"other", "*b", "ab", "x*", "other"} {
		old := e.set
		e.editAndWant(t, []string{general, enforcedUser(value, "strict")}, want)
		if reset := e.set.BegunAnew(old); len(reset) > 0 {
			t.Errorf("an override for %s is said to reset %v", value, reset)
		}
	}
}

func TestTooManyPinsResetOnlyTheKeysThatMove(t *testing.T) {
	all := []string{enforcedUser("", "local_first")}
	for i := range maxGenerationExceptions + 1 {
		all = append(all, enforcedUser(fmt.Sprint("u", i), "strict"))
	}
	var e ruleEditor
	e.editAndWant(t, all, nil)
	all[0] = enforcedUser("", "strict")
	e.editAndWant(t, all, nil)
	e.editAndWant(t, all[:2], map[string]uint64{"u0": 0, "u1": 0, "z": 2})
	e.editAndWant(t, all[:1], map[string]uint64{"u0": 2, "u1": 0, "z": 2})
}

func TestExceptionsFromBeforeTheUpgradeKeepTheirKeys(t *testing.T) {
	general := []string{enforcedUser("", "strict")}
	e := ruleEditor{version: 10}
	e.editAndWant(t, general, nil)
	e.set.Stamp([]quota.Generation{
		{Rule: "d/user", Keys: "d|user=a*", Number: 3}, {Rule: "d/user", Keys: "d|user=*b", Number: 5},
	})
	e.editAndWant(t, general, map[string]uint64{"ab": 5, "ax": 3, "xb": 5, "z": 0})
}
