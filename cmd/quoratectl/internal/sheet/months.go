package sheet

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// monthNames are those of English, German, French, Spanish, Italian, Portuguese and Dutch.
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

// monthOf has the number of the month for each beginning of a name from three letters on, and "" for a beginning that
// several months share.
var monthOf = func() map[string]string {
	all := map[string]string{}
	for i, names := range monthNames {
		month := strconv.Itoa(i + 1)
		for name := range strings.FieldsSeq(names) {
			letters := []rune(name)
			for n := 3; n <= len(letters); n++ {
				start := string(letters[:n])
				if other, taken := all[start]; taken && other != month {
					all[start] = ""
				} else {
					all[start] = month
				}
			}
		}
	}
	return all
}()

var (
	wordOrNumber = regexp.MustCompile(`\pL+|\d+`)
	// fillers can stand between the parts of a date: 17th of January, 17 de enero.
	fillers = strings.Fields("st nd rd th of de del er º")
)

// namedDate returns the parts of a date that has the name of its month, and may begin with a weekday. Of two short
// numbers the day is the first, unless the order says otherwise.
func namedDate(text string, o Order) (year, month, day string, ok bool) {
	var numbers []string
	for i, word := range wordOrNumber.FindAllString(strings.ToLower(text), -1) {
		switch {
		case isDigits(word):
			numbers = append(numbers, word)
		case monthOf[word] != "":
			month = monthOf[word] // the last one, because "mar" is also a weekday
		case i > 0 && !slices.Contains(fillers, word):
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
