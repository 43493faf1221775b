package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestStoriesAtVersion14(t *testing.T) {
	playStories(t, quota.ServingVersion, "testdata/version14/*.txt")
}
