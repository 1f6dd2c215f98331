// Package calibration holds Whitewater's numbers to a known truth. It consists of tests.
//
// They draw a model of a store and a load, and run the real harness against that model in virtual time. Separate code computes what an
// application with unlimited clients would have seen. It knows the planned arrivals and the model, and nothing that the run has recorded.
//
// Other models have drawn outages. There, the truth is when the model was down, and its own notes of each request. Every file with figures
// is read back and held to that truth, too. Advice to run longer is tested by following it.
//
// Gates must also decide: a store that is twice as bad as a limit or a baseline has to fail, and an unchanged one has to pass.
//
// Recorded runs of real stores are made worse step by step, and their verdicts must never get better. Recorded benchmarks show how
// often gates decide rightly on a real machine. Pairs of real runs show that only the store's own doing decides a claim.
package calibration
