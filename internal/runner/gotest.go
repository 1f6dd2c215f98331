package runner

// GoTestFile marks a run in real time whose members had a program or variables from a Go test, which its stored target file doesn't name.
// It has the command that runs that test again.
const GoTestFile = "go-test.txt"
