package strictyaml

// MaxSeparators bounds the Separators of new input. The YAML parser needs up to 400 bytes for each.
const MaxSeparators = 500_000

// Separators counts the characters that separate or end list items and keys, also in comments and quotes. A text has at
// most two values for each, so this tells what parsing will cost before it begins.
func Separators(text string) (n int) {
	for i := range len(text) {
		switch text[i] {
		case ',', ']', '}': // the parser itself bounds the brackets that stay open
			n++
		case ':', '-', '?':
			if i+1 == len(text) || text[i+1] <= ' ' || text[i+1] >= 0x80 { // Unicode has line ends, too
				n++
			}
		}
	}
	return n
}
