package uplink

import (
	"errors"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func wholeAnswer() *quoratev1.LineAnswer {
	return &quoratev1.LineAnswer{
		Shard: 1, To: 2, Last: 3, Defaults: []*quoratev1.Allowance{{Name: []byte("d"), Microtokens: 4}},
		Exceptions: []*quoratev1.Allowance{{Name: []byte("e"), Microtokens: -1}},
		Hints:      []*quoratev1.UsageHint{{Key: []byte("k"), UsedMicrotokens: 5, LastsUs: 6, NextUs: 7}},
	}
}

func TestEveryFieldOfAnAnswerArrives(t *testing.T) {
	all := []*quoratev1.LineAnswer{wholeAnswer()}
	all[0].Standing = []*quoratev1.Allowance{{Name: []byte("s"), Microtokens: 9}}
	have, err := toRound(&quoratev1.BookResponse{Answers: all, Tables: all, Refused: [][]byte{[]byte("r")}, Again: 8})
	want := []usage.Answer{{
		Shard: 1, To: 2, Last: 3, Hints: []usage.Hint{{Key: "k", Used: 5, Lasts: 6, Next: 7}},
		Standing: []usage.Allowance{{Name: "s", Tokens: 9}},
		Table: usage.Table{
			Defaults:   []usage.Allowance{{Name: "d", Tokens: 4}},
			Exceptions: []usage.Allowance{{Name: "e", Tokens: usage.None}},
		},
	}}
	if err != nil ||
		!reflect.DeepEqual(have, &usage.Response{Answers: want, Tables: want, Refused: []quota.Key{"r"}, Again: 8}) {
		t.Errorf("have %+v, %v", have, err)
	}
}

func TestDoubtsAndTheirAnswersArrive(t *testing.T) {
	sent := fromRound(nil, &usage.Request{Doubts: []usage.Entry{{Key: "k", Net: 1, Made: 2}}}).GetDoubts()[0]
	if string(sent.GetKey()) != "k" || sent.GetNetMicrotokens() != 1 || sent.GetMadeUs() != 2 {
		t.Errorf("have %v", sent)
	}
	want := []bool{false, true}
	have, err := toRound(&quoratev1.BookResponse{Unbooked: want})
	if err != nil || !reflect.DeepEqual(have.Unbooked, want) {
		t.Errorf("have %+v, %v", have, err)
	}
}

func TestARoundTellsOfItsRecovery(t *testing.T) {
	if sent := fromRound(nil, &usage.Request{RecoversFor: 3}); sent.GetRecoversForUs() != 3 {
		t.Errorf("have %v", sent)
	}
}

func TestMalformedAnswersReachNoStore(t *testing.T) {
	for reason, change := range map[string]func(*quoratev1.LineAnswer){
		"no such shard":         func(m *quoratev1.LineAnswer) { m.Shard = usage.Shards },
		"too large for a store": func(m *quoratev1.LineAnswer) { m.Defaults[0].Microtokens = 1 << 60 },
		"below none":            func(m *quoratev1.LineAnswer) { m.Exceptions[0].Microtokens = -2 },
		"a negative time":       func(m *quoratev1.LineAnswer) { m.Hints[0].LastsUs = -1 },
	} {
		m := wholeAnswer()
		change(m)
		if have, err := toRound(&quoratev1.BookResponse{Tables: []*quoratev1.LineAnswer{m}}); have != nil ||
			!errors.Is(err, protoconv.ErrMalformed) {
			t.Errorf("%s: have %+v, %v", reason, have, err)
		}
	}
}
