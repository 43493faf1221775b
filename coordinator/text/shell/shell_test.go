package shell

import (
	"os/exec"
	"strings"
	"testing"
)

func TestAShellReadsTheArgumentsBack(t *testing.T) {
	args := []string{"", "=", "a=", "user=o'hara", "k $(echo x)=`echo y`", "$HOME", "two\nlines", "ü", "{a,b}"}
	for c := byte(1); c < 0x80; c++ {
		args = append(args, string(rune(c)), "a"+string(rune(c))+"b")
	}
	have, err := exec.Command("sh", "-c", `printf '%s\0' `+Join(args...)).Output()
	if want := strings.Join(args, "\x00") + "\x00"; err != nil || string(have) != want {
		t.Errorf("have %q, %v\nwant %q", have, err, want)
	}
}

func TestPlainArgumentsHaveNoQuotes(t *testing.T) {
	const want = "shop n1,n2 user=ann@example.com path='/a b'"
	if have := Join("shop", "n1,n2", "user=ann@example.com", "path=/a b"); have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}
