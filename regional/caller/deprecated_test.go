package caller

import "testing"

func TestDigest(t *testing.T) {
	// printf %s secret | sha256sum | cut -c1-32
	if have := Digest("secret"); have != "2bb80d537b1da3e38bd30361aa855686" {
		t.Errorf("have %s", have)
	}
}
