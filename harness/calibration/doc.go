// Package calibration holds Whitewater's numbers to a known truth. It consists of tests.
//
// They draw a model of a store and a load, and run the real harness against that model in virtual time. Separate code computes what an
// application with unlimited clients would have seen. It knows the planned arrivals and the model, and nothing that the run has recorded.
package calibration
