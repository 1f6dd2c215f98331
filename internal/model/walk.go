package model

import (
	"iter"

	"github.com/whitewater-kv/whitewater/history"
)

// Requests yields a request, and of a transaction all requests on both of its sides, those in transactions within it too.
func Requests(req *history.Request) iter.Seq[*history.Request] {
	return func(yield func(*history.Request) bool) { requests(req, yield) }
}

func requests(req *history.Request, yield func(*history.Request) bool) bool {
	if !yield(req) {
		return false
	}
	for _, side := range [2][]history.Request{req.Then, req.Else} {
		for i := range side {
			if !requests(&side[i], yield) {
				return false
			}
		}
	}
	return true
}

// Answers yields an acknowledged request, and of a transaction all that it carried out, each with its answer. Those of which no answer was
// recorded are left out.
func Answers(req *history.Request, res *history.Result) iter.Seq2[*history.Request, *history.Result] {
	return func(yield func(*history.Request, *history.Result) bool) { answers(req, res, false, yield) }
}

// Done is Answers, but those of which no answer was recorded have an empty one.
func Done(req *history.Request, res *history.Result) iter.Seq2[*history.Request, *history.Result] {
	return func(yield func(*history.Request, *history.Result) bool) { answers(req, res, true, yield) }
}

func answers(req *history.Request, res *history.Result, silent bool, yield func(*history.Request, *history.Result) bool) bool {
	if !yield(req, res) {
		return false
	}
	if req.Kind != history.Txn {
		return true
	}
	side := Side(req, res.Succeeded)
	for i := range side {
		if (silent || i < len(res.Responses)) && !answers(&side[i], Answer(res, i), silent, yield) {
			return false
		}
	}
	return true
}

// Unanswered reports whether an answer that Done yields was not recorded.
func Unanswered(res *history.Result) bool { return res == &unanswered }
