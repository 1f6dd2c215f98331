package excuse

var ofHealth []Excuse
