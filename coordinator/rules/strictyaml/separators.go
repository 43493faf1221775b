package strictyaml

// MaxSeparators caps the number of separators in new input. The YAML parser allocates up to 400 bytes for each.
const MaxSeparators = 500_000

// Separators counts the characters that delimit list items and keys, including those in comments and strings. There are
// at most two values per separator, so the count bounds the cost of parsing in advance.
func Separators(text string) (n int) {
	for i := range len(text) {
		switch text[i] {
		case ',', ']', '}': // the parser itself limits unclosed brackets
			n++
		case ':', '-', '?':
			if i+1 == len(text) || text[i+1] <= ' ' || text[i+1] >= 0x80 { // may be a Unicode line break
				n++
			}
		}
	}
	return n
}
