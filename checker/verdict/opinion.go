package verdict

// Values of Limits.Porcupine.
const (
	PorcupineAlso = "also" // it gives a second opinion
	PorcupineOnly = "only" // it decides alone
	PorcupineOff  = "off"  // it only confirms counterexamples
)

// PorcupinePage is the name of Porcupine's picture, in the folder of a run or of a counterexample.
const PorcupinePage = "porcupine.html"

// Opinion is what Porcupine has concluded of a history.
type Opinion struct {
	Keys    int    `json:"keys"`
	Decided int    `json:"decided"`         // the other keys were too hard, or can't be judged without revisions
	Wrong   string `json:"wrong,omitempty"` // a key whose operations have no order
	Alone   bool   `json:"alone,omitempty"` // the verdict is Porcupine's
	Picture []byte `json:"-"`               // of some of the operations; nil = there is none
}
