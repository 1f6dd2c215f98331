// Package ci writes a run for the tools of continuous integration: JUnit XML, GitHub's step summary and annotations,
// Go benchmark lines.
//
// The copies of reports that flags ask for always agree with the exit code:
//
//   - A command first removes the reports that an earlier job left at these paths, so a job that is killed leaves none.
//   - If the command ends without a run, for example because a flag is wrong or the server doesn't build, --junit, --json, and --markdown
//     still get the exit code and the reason. The other files are missing then.
//   - "junit.xml" has a failure or an error if, and only if, the exit code isn't 0. What --allow lets pass is marked as skipped.
//   - If Whitewater can't write one of the files, a run that passed exits with 5, and the other copies say so. Any other exit code stays as
//     it is.
//
// Searches (--find-max, "bisect", "shrink", "selftest", and "specimens run") write the files of --junit, --json, and --markdown, too, with
// one test case for the whole search.
//
// In a "junit.xml" with several runs, each class name includes the run, as in "calm.target.nodes=3,seed=2.checks". Otherwise, GitLab would
// show only the first of several test cases with the same name.
//
// On GitHub, the annotation of a claim points to the claim's line in the scenario file.
package ci
