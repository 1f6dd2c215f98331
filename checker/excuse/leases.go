package excuse

var ofLeases []Excuse
