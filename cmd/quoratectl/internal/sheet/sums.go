package sheet

import (
	"math"
	"slices"
	"strings"
	"unicode"
)

// sumLabels are common labels of a totals row, in many languages.
var sumLabels = func() map[string]bool {
	all := map[string]bool{}
	for label := range strings.SplitSeq(
		"total,totals,subtotal,sub total,sub-total,grand total,sum,sum total,overall,"+
			"summe,gesamt,gesamtsumme,gesamtergebnis,zwischensumme,teilergebnis,ergebnis,insgesamt,"+
			"somme,totaux,total général,sous-total,suma,suma total,totales,total general,soma,total geral,"+
			"totale,somma,subtotale,totale complessivo,totale generale,totaal,subtotaal,eindtotaal,som,"+
			"summa,totalt,totalsumma,delsumma,i alt,ialt,hovedtotal,samtals,yhteensä,kaikki yhteensä,kokku,kopā,"+
			"iš viso,razem,ogółem,łącznie,suma końcowa,celkem,součet,celkový součet,spolu,súčet,"+
			"összesen,összeg,végösszeg,ukupno,skupaj,toplam,genel toplam,ara toplam,jumlah,tổng,tổng cộng,"+
			"итого,итог,всего,сумма,общий итог,разом,всього,усього,общо,укупно,σύνολο,γενικό σύνολο,άθροισμα,"+
			`合计,合計,总计,總計,総計,小计,小計,总和,汇总,합계,총계,총합계,소계,รวม,รวมทั้งหมด,कुल,المجموع,الإجمالي,مجموع,جمع کل,סה"כ,סה״כ,סך הכל`,
		",") {
		all[label] = true
	}
	return all
}()

// Entry is the part of a row that Sums needs.
type Entry struct {
	Line int
	// Key is the row's first key cell.
	Key Cell
	// Amounts have the same columns in all rows, and 0 for an empty cell.
	Amounts []float64
	// Empty is set if the row sets no field.
	Empty bool
	// Exempt is set if the row counts towards the totals, but must not be reported as a totals row.
	Exempt bool
}

// Sums detects totals rows, which must not be imported as customers. It recognizes them by their label or, in any
// language, by their amounts: the first or last row equals the sum of the others, and its key looks different.
type Sums struct {
	rows, empty int
	first, last Entry
	totals      []float64
	shapes      map[shape]int
	labelled    []Entry
}

// maxLabelled caps how many rows with a totals label are remembered.
const maxLabelled = 1000

// Add processes the next row.
func (s *Sums) Add(e Entry) {
	if s.rows == 0 {
		s.first = e
		s.totals = make([]float64, len(e.Amounts))
		s.shapes = map[shape]int{}
	}
	s.rows++
	s.last = e
	s.shapes[shapeOf(e.Key)]++
	if e.Empty {
		s.empty++
	}
	for i, amount := range e.Amounts {
		s.totals[i] += amount
	}
	// Some labels are also user names, which are usually in lower case.
	if hasSumLabel(e.Key) && shapeOf(e.Key)&lowerFirst == 0 && len(s.labelled) < maxLabelled {
		s.labelled = append(s.labelled, e)
	}
}

// Found returns the totals rows. Call it after all rows have been added.
func (s *Sums) Found() []Entry {
	found := slices.Clone(s.labelled)
	add := func(e Entry) {
		if !slices.ContainsFunc(found, func(other Entry) bool { return other.Line == e.Line }) {
			found = append(found, e)
		}
	}
	const minRows = 3 // two customers and their sum
	if s.rows > 1 && hasSumLabel(s.last.Key) {
		add(s.last)
	}
	if s.rows >= minRows && s.isSum(s.first, false) {
		add(s.first)
	}
	if s.rows >= minRows && s.isSum(s.last, true) {
		add(s.last)
	}
	return slices.DeleteFunc(found, func(e Entry) bool { return e.Exempt || e.Key.isExplicit() })
}

func (s *Sums) isSum(e Entry, isLast bool) bool {
	keyShape := shapeOf(e.Key)
	standsOut := s.shapes[keyShape] == 1
	isWord := keyShape&hasDigit == 0
	// Among a few customers with round limits, one can have the sum of the others by chance.
	const minRowsForConfidence = 6
	switch {
	case keyShape&lowerFirst != 0: // typical of user names, and rare in labels
		return standsOut && isWord && s.rows >= minRowsForConfidence && s.addsUp(e, 1)
	case standsOut && isWord && isLast && e.Empty && s.empty == 1:
		return true // the sum is in a column that is not read
	case standsOut && (isLast || isWord):
		return s.addsUp(e, 1)
	case isWord && s.rows >= minRowsForConfidence:
		return s.addsUp(e, 1) || isLast && s.addsUp(e, 2) // subtotals double the sum of the other rows
	}
	return false
}

// addsUp reports whether, in some column, the other rows sum to the given multiple of e's amount.
func (s *Sums) addsUp(e Entry, times float64) bool {
	for i, amount := range e.Amounts {
		others := s.totals[i] - amount
		if amount > 0 && math.Abs(others-times*amount) < amount*1e-9 {
			return true
		}
	}
	return false
}

// hasSumLabel reports whether a cell is like "Summe", "TOTAAL:" or "Razem (12)".
func hasSumLabel(c Cell) bool {
	label, _, _ := strings.Cut(strings.ToLower(c.text), "(")
	return sumLabels[strings.Trim(label, " \t\u00a0:：.*=")]
}

// isExplicit reports whether a cell is marked as literal, by a text guard or as a JSON string.
func (c Cell) isExplicit() bool {
	_, ok := cutFormula(strings.TrimSpace(c.text))
	return ok || c.kind == jsonString
}

// shape is a bit set of the character classes in a key.
type shape uint8

const (
	hasDigit shape = 1 << iota
	hasLetter
	hasSpace
	hasSymbol
	lowerFirst
	nonLatin
)

func shapeOf(c Cell) (s shape) {
	for i, r := range c.Plain() {
		switch {
		case unicode.IsDigit(r):
			s |= hasDigit
		case unicode.IsSpace(r):
			s |= hasSpace
		case !unicode.IsLetter(r):
			s |= hasSymbol
		case i == 0 && unicode.IsLower(r):
			s |= hasLetter | lowerFirst
		default:
			s |= hasLetter
		}
		if unicode.IsLetter(r) && !unicode.Is(unicode.Latin, r) {
			s |= nonLatin
		}
	}
	return s
}
