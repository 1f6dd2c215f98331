// Package explain looks for the cause of a simulated violation, by repeating its run with one thing changed.
//
// It asks five questions. Does the violation need any disturbance of timing? From which moment on can it hardly be avoided? Which pause
// near that moment makes it likelier with other seeds, too? Which step must a crash interrupt? And which code only runs with the violation?
// Nothing here knows a store or a bug, and a claim is only made if an experiment supports it.
//
// # The experiments
//
// A difference between two groups of runs only counts if it is significant at the 5 % level (Fisher's exact test). The experiments for one
// violation stop after about ten minutes. For "shrink" without --budget, those are minutes of CPU time, so a busy machine takes longer and
// finds as much.
//
// Each statement rests on one experiment:
//
//   - "The violation needs no pause, no late message, and no slow sync." At least three of six other seeds show it without any disturbance
//     of timing.
//   - "Timing plays no part." All six seeds show it without any disturbance, with a list of requests and no fault.
//   - "The point of no return lies between two moments." Whitewater repeats the run exactly up to some moment, and continues it undisturbed
//     with other seeds. It searches for the earliest moment from which these continuations still have the violation.
//   - "The violation is much likelier with a pause at a line, with late messages, or with slow syncs." Whitewater tries each disturbance
//     near the point of no return by itself with other seeds, and then tries pairs of them. It measures the one that caused the most
//     violations again, with new seeds.
//   - "In this scenario, the violation needs a fault." Package study has tried other seeds with and without that fault. A fault is only a
//     trigger, and never counts as the cause.
//   - "A crash at some moment causes the violation, and a crash a millisecond earlier or later doesn't." Whitewater repeats the run
//     exactly, moves the crash by up to two seconds in each direction, and continues with other seeds. It shows what the member did in the
//     millisecond that makes the difference. If a cluster has wrong data, and the member did nothing rare then, the crash is only a trigger.
//   - "The violation needs a member to lose power before it has synced a file or directory." Whitewater repeats the run exactly, and lets
//     one file or directory after the other survive the power loss. If several members lose power together, it survives on all of them.
//   - "After the crash that causes the violation, runs reach a line." The harmful crash and the harmless one next to it get ten runs each,
//     and Whitewater compares which of the server's code has run.
//   - "The runs with the violation reach a line, and most others don't." If no pause and no crash was located, Whitewater compares which
//     code has run in all experiments with one scenario. The line must have run in at least 95 % of the runs with the violation, and in at
//     most 30 % of the others.
//   - "Only the runs with all requests and faults reach a line." If every seed shows the violation with a list of at most twelve requests
//     and faults, each of those is left out in turn. The line has run with every seed, and in none of these runs.
//   - "This is what a member was doing when it died." There is no experiment. The statement only shows the member's busy goroutines, and
//     after a power failure what it had written but not synced. For a finding of the check "power-cuts", it shows what wasn't synced at the
//     moment of the cut.
//   - "No disturbance was found." None of the experiments above found a disturbance that makes the violation likelier with other seeds.
//
// A crash that comes after the violation and all operations of its proof is never named as a cause. Neither is any crash if the violation
// has also shown with a partition in its place.
//
// Only file operations are shown for a crash, although a message that the member sent can also make the difference. Lines that only the
// runs with the violation reach aren't shown if more than four functions have such a line, or if those runs take much longer than the
// others. For the lines that need all requests and faults, only rare branches of otherwise common functions are shown in that case, or
// nothing. If only one or two pauses begin around the point of no return, their stacks are shown.
//
// A pause shows where a goroutine can be overtaken with bad results: the window of the race.
// If the code takes several locks within that window, the result may name any of them. If the violation is also common without the pause,
// or with slow syncs or late messages in its place, the statement says that the pause only provokes the bug.
//
// A data race gets no experiments, because its report already names both places.
package explain
