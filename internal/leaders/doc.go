// Package leaders takes requests to the member that serves them, for stores whose followers refuse or redirect.
//
// If some members don't serve before the load, clients look for the leader. After a refusal, they ask the member whose name or address it
// mentions, or else the next one, through the links that faults cut. After an unknown outcome, only the next operation moves on. Probes and
// final reads always start at their own member, to find a second leader. The history says which member answered.
package leaders
