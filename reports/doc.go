// Package reports says what a run came to, in every form that people and other tools read.
//
// The formats are checked against the tools that read them:
//
//   - tools/check-hlog.sh RUN compares every row and the totals of every tag of latency.hlog, as HdrHistogram's Java reader 2.1.11 sees them
//     (Debian's libhdrhistogram-java), with the .hgrm files. Only the fourth column of the last row differs: it is "inf" here, and empty in Java.
//   - A test runs "promtool check metrics" if that is installed. It only objects to the names of counters, which differ between OpenMetrics
//     and the older text format.
//   - The tests of harness/internal/calibration read every file with figures back, and hold it to the truth of a model store.
//   - benchstat of golang.org/x/perf reads bench.txt, and a test reads junit.xml with encoding/xml.
//   - WHITEWATER_PAGES=DIR go test ./harness -run TestReportsOfBugs writes pages to look at in a browser. At 390 and at 1300 pixels, in both
//     languages, they must load nothing from elsewhere, and must not scroll sideways.
package reports
