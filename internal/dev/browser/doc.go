// Package browser tests the pages of "whitewater serve", and the reports in them, as a reader sees them in Chromium. It is a package of its
// own so that no other test has to compile the browser's driver.
package browser
