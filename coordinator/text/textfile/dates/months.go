package dates

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// monthNames lists each month in English, German, French, Spanish, Italian, Portuguese and Dutch.
var monthNames = [12]string{
	"january januar jänner janvier enero gennaio janeiro januari",
	"february februar février fevrier febrero febbraio fevereiro februari",
	"march märz maerz mrz mars marzo março maart mrt",
	"april avril abril aprile",
	"may mai mayo maggio maio mei",
	"june juni juin junio giugno junho",
	"july juli juillet julio luglio julho",
	"august août aout agosto augustus",
	"september septembre septiembre settembre setembro",
	"october oktober octobre octubre ottobre outubro",
	"november novembre noviembre novembro",
	"december dezember décembre diciembre dicembre dezembro",
}

// monthByPrefix maps every prefix of three or more letters to its month number, or to "" if it is ambiguous.
var monthByPrefix = func() map[string]string {
	all := map[string]string{}
	for i, names := range monthNames {
		month := strconv.Itoa(i + 1)
		for name := range strings.FieldsSeq(names) {
			letters := []rune(name)
			for n := 3; n <= len(letters); n++ {
				prefix := string(letters[:n])
				if other, taken := all[prefix]; taken && other != month {
					all[prefix] = ""
				} else {
					all[prefix] = month
				}
			}
		}
	}
	return all
}()

var (
	// datePart matches a word, a number, or any symbol other than a date separator.
	datePart = regexp.MustCompile(`\pL+|\d+|[^\s\x{a0}\x{202f},./'’-]`)
	// fillers are ignored between the parts of a date: 17th of January, 17 de enero.
	fillers  = strings.Fields("st nd rd th of de del er º the feira")
	weekdays = strings.Fields("monday tuesday wednesday thursday friday saturday sunday " +
		"montag dienstag mittwoch donnerstag freitag samstag sonnabend sonntag " +
		"lundi mardi mercredi jeudi vendredi samedi dimanche lunes martes miércoles jueves viernes sábado domingo " +
		"lunedì martedì mercoledì giovedì venerdì sabato domenica segunda terça quarta quinta sexta " +
		"maandag dinsdag woensdag donderdag vrijdag zaterdag zondag")
)

// isWeekday reports whether word is a weekday, or an abbreviation of two or more letters.
func isWeekday(word string) bool {
	return len(word) > 1 && slices.ContainsFunc(weekdays, func(name string) bool { return strings.HasPrefix(name, word) })
}

// namedDate parses a date with a month name and an optional leading weekday. Of two short numbers, the first is the day
// unless the order is YearFirst.
func namedDate(text string, o Order) (year, month, day string, ok bool) {
	var numbers []string
	words := datePart.FindAllString(strings.ToLower(text), -1)
	isMonth := func(word string) bool { return monthByPrefix[word] != "" }
	if len(words) > 0 && isWeekday(words[0]) && slices.ContainsFunc(words[1:], isMonth) { // "mar" is both
		words = words[1:]
	}
	for _, word := range words {
		switch {
		case isDigits(word):
			numbers = append(numbers, word)
		case isMonth(word) && month == "":
			month = monthByPrefix[word]
		case !slices.Contains(fillers, word):
			return "", "", "", false
		}
	}
	if month == "" || len(numbers) != 2 {
		return "", "", "", false
	}
	if len(numbers[0]) == 4 || o == YearFirst && len(numbers[1]) <= 2 {
		return numbers[0], month, numbers[1], true
	}
	return numbers[1], month, numbers[0], true
}
