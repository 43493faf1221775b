package listing

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"slices"
	"strconv"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/cmd/internal/output"
)

func TestAListingIsOneDocument(t *testing.T) {
	type head struct {
		Name  string `json:"name"`
		Items []int  `json:"items"`
	}
	for format, lengths := range map[output.Format][]int{
		output.JSON: {0, 1, encodeBatchSize, maxBuffered, maxBuffered + 2},
		output.YAML: {0, 1, 2*encodeBatchSize + 1},
		CSV:         {0, 1, maxBuffered + 2},
	} {
		for _, n := range lengths {
			var out bytes.Buffer
			list := &List[int]{
				W: &out, Format: format, Head: head{"[]", []int{}}, Order: cmp.Compare[int],
				Header: []string{"item"}, Cells: func(i int) []string { return []string{strconv.Itoa(i)} },
			}
			var want []int
			for i := n; i > 0; i-- {
				want = append(want, i)
				if list.Add(i) != nil || len(list.buffered) > maxBuffered {
					t.Fatalf("%s: cannot add %d, or it holds %d", format, i, len(list.buffered))
				}
			}
			if n <= maxBuffered {
				slices.Sort(want)
			}
			if err := list.End(map[string]int{"count": n}); err != nil {
				t.Fatal(err)
			}
			if have, err := decodeListing(format, out.Bytes()); err != nil || !slices.Equal(have.Items, want) ||
				have.Count != n || have.Name == "" {
				t.Errorf("%s with %d items: have %d, the count %d and the name %q; %v\n%.200s", format, n, len(have.Items),
					have.Count, have.Name, err, &out)
			}
		}
	}
}

type decodedListing struct {
	Name  string
	Items []int
	Count int
}

func decodeListing(format output.Format, text []byte) (l decodedListing, err error) {
	switch format {
	case output.JSON:
		err = json.Unmarshal(text, &l)
		return l, err
	case output.YAML:
		err = yaml.Unmarshal(text, &l)
		return l, err
	default:
		rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
		for _, row := range rows {
			if n, parseErr := strconv.Atoi(row[0]); parseErr == nil {
				l.Items = append(l.Items, n)
			} else {
				l.Name = row[0]
			}
		}
		l.Count = len(rows) - 1
		return l, err
	}
}
