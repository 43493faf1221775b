package settings

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/rules/typed"
)

// field is one setting.
type field struct {
	key, usage string
	secret     secrecy
	value      reflect.Value // in the settings struct
	origin     string        // where the value comes from
	path       string        // of the file that holds the value alone, if there is one
	// given has the texts of the flag, and givenFile those of the flag for key_file.
	given, givenFile []string
}

type secrecy uint8

const (
	open   secrecy = iota
	hidden         // never a flag, never shown
	url            // a URL: shown without its password
)

func (f *field) env() string  { return envOf(f.key) }
func (f *field) flag() string { return flagOf(f.key) }

func envOf(key string) string  { return envPrefix + strings.ToUpper(key) }
func flagOf(key string) string { return strings.ReplaceAll(key, "_", "-") }

// fieldsOf returns the settings of the struct v and the structs in it. It panics if a tag or a type
// is wrong.
func fieldsOf(v reflect.Value) []*field {
	var all []*field
	for i := range v.NumField() {
		t := v.Type().Field(i)
		key, tagged := t.Tag.Lookup("key")
		switch {
		case tagged:
			f := &field{key: key, usage: t.Tag.Get("usage"), value: v.Field(i), origin: "default"}
			switch s := t.Tag.Get("secret"); s {
			case "":
			case "true":
				f.secret = hidden
			case "url":
				f.secret = url
			default:
				panic(fmt.Sprintf("settings: field %s: secret tag %q is neither true nor url", t.Name, s))
			}
			if f.typeName() == "" {
				panic(fmt.Sprintf("settings: field %s has unsupported type %s", t.Name, t.Type))
			}
			all = append(all, f)
		case t.Type.Kind() == reflect.Struct:
			all = append(all, fieldsOf(v.Field(i))...)
		}
	}
	return all
}

// typeName returns the type as help texts show it.
func (f *field) typeName() string {
	switch f.value.Interface().(type) {
	case string:
		return "string"
	case bool:
		return "bool"
	case int, int64:
		return "int"
	case float64:
		return "number"
	case time.Duration:
		return "duration"
	case []string:
		return "list"
	case map[string]int64:
		return "name=number,..."
	}
	return ""
}

// set parses texts and replaces the value. Lists and maps use all texts, and each text can have
// several elements with commas between them. Other types use the last text.
func (f *field) set(texts ...string) error {
	text := texts[len(texts)-1]
	f.path = ""
	switch f.value.Interface().(type) {
	case string:
		f.value.SetString(text)
	case bool:
		b, err := strconv.ParseBool(text)
		if err != nil {
			return fmt.Errorf("expected true or false, got %q", text)
		}
		f.value.SetBool(b)
	case int, int64:
		n, err := strconv.ParseInt(text, 10, f.value.Type().Bits())
		if err != nil {
			return fmt.Errorf("expected an integer, got %q", text)
		}
		f.value.SetInt(n)
	case float64:
		n, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsNaN(n) || math.IsInf(n, 0) {
			return fmt.Errorf("expected a number like 0.5, got %q", text)
		}
		f.value.SetFloat(n)
	case time.Duration:
		d, err := typed.Duration(text)
		if err != nil {
			return fmt.Errorf("expected a duration like 250ms, 10s or 5m, got %q", text)
		}
		f.value.SetInt(int64(d))
	case []string:
		f.value.Set(reflect.ValueOf(elements(texts)))
	case map[string]int64:
		m := map[string]int64{}
		for _, e := range elements(texts) {
			name, number, ok := strings.Cut(e, "=")
			n, err := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
			name = strings.TrimSpace(name)
			if !ok || err != nil || name == "" {
				return fmt.Errorf("expected name=number, got %q", e)
			}
			if _, twice := m[name]; twice {
				return fmt.Errorf("%q is specified twice", name)
			}
			m[name] = n
		}
		f.value.Set(reflect.ValueOf(m))
	}
	return nil
}

// elements splits texts at commas and drops empty elements: "" is the empty list, and "a,b," has
// two elements.
func elements(texts []string) []string {
	list := []string{}
	for _, t := range texts {
		for e := range strings.SplitSeq(t, ",") {
			if e = strings.TrimSpace(e); e != "" {
				list = append(list, e)
			}
		}
	}
	return list
}

// text returns the value as a flag accepts it. It does not hide secrets.
func (f *field) text() string {
	switch v := f.value.Interface().(type) {
	case time.Duration:
		return v.String()
	case []string:
		return strings.Join(v, ",")
	case map[string]int64:
		parts := make([]string, 0, len(v))
		for _, k := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, k+"="+strconv.FormatInt(v[k], 10))
		}
		return strings.Join(parts, ",")
	default:
		return fmt.Sprint(v)
	}
}

// hiddenText is shown instead of a secret.
const hiddenText = "(secret)"

// shown returns the value for `config show`, without secrets. Durations are texts; all other values
// keep their type.
func (f *field) shown() any {
	switch v := f.value.Interface().(type) {
	case time.Duration:
		return v.String()
	case string:
		switch {
		case f.secret == hidden && v != "":
			return hiddenText
		case f.secret == url:
			return Redact(v)
		}
		return v
	case []string:
		return append([]string{}, v...) // never nil, which JSON would write as null
	case map[string]int64:
		if v == nil {
			return map[string]int64{}
		}
		return v
	default:
		return v
	}
}

// Redact hides the password of a URL. It does not parse the URL, because it must also hide the
// password of an invalid one. Of an HTTP URL it shows only the host, because webhook receivers take their tokens in
// the query, the path or the user name.
func Redact(text string) string {
	scheme, rest, ok := strings.Cut(text, "://")
	if ok && strings.HasPrefix(strings.ToLower(strings.TrimSpace(scheme)), "http") {
		return scheme + "://" + redactHTTP(rest)
	}
	return secretParameter.ReplaceAllString(redactPassword(text), "$1"+hiddenText)
}

var secretParameter = regexp.MustCompile(`(?i)([?&][^=&]*(?:password|token|secret|key)[^=&]*=)[^&]*`)

// redactHTTP takes a URL without its scheme.
func redactHTTP(rest string) string {
	host := rest
	tail := ""
	if i := strings.IndexAny(rest, "/?#"); i >= 0 && rest[i:] != "/" {
		if strings.Contains(rest[i:], "@") { // it may be a password with a slash
			return hiddenText
		}
		host = rest[:i]
		tail = "/" + hiddenText
	}
	if at := strings.LastIndexByte(host, '@'); at >= 0 {
		host = hiddenText + host[at:]
	}
	return host + tail
}

var schemePrefix = regexp.MustCompile(`^[^:]*://`)

func redactPassword(text string) string {
	scheme := schemePrefix.FindString(text) // empty if it is missing
	rest := text[len(scheme):]
	at := strings.LastIndexByte(rest, '@')
	if at < 0 {
		return text
	}
	user, _, password := strings.Cut(rest[:at], ":")
	if password {
		user += ":(secret)"
	}
	return scheme + user + rest[at:]
}

// Problem is one mistake in a file, a variable or a flag.
type Problem struct {
	// Where is file:line:col, or the name of the variable or flag.
	Where   string
	Message string
}

func (p Problem) Error() string { return p.Where + ": " + p.Message }

// Problems is the error of Load: all mistakes in the file, then in the environment, then in the
// flags.
type Problems []Problem

func (p Problems) Error() string {
	errs := make([]error, len(p))
	for i := range p {
		errs[i] = p[i]
	}
	return errors.Join(errs...).Error()
}
