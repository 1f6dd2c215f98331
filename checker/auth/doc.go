// Package auth checks that users can do what they are permitted to do, and nothing else.
//
// The rules are those of etcd's "Role-based access control", and of its auth/store.go:
//
//   - A range request needs permissions that together cover the whole range.
//   - A transaction needs the permissions for its conditions and for both of its branches.
//   - The load's writes also need permission to read, because they ask for the previous key-values.
//   - A user may use a lease if they may write all of its keys, and may list its keys if they may read them. This is only checked for keys
//     that no other request wrote.
//   - Only users with the role "root" may change users and roles.
//
// If a token has expired, the client logs in again, and the refusal isn't judged.
//
// # Findings
//
//   - "allowed": a request succeeded without permission.
//   - "allowed-nested": a nested transaction succeeded without permission.
//   - "allowed-previous": a put in a transaction returned a previous key-value that the user may not read.
//   - "allowed-lease": a user saw or affected the keys of a lease without permission.
//   - "allowed-watch": a user watched keys without permission.
//   - "refused": a request was refused, although the user had all the permissions that it needs.
//   - "old-password", "login-refused": a former password still works, or the current password doesn't.
//   - "wrong-list": a list of users, roles, or permissions doesn't match the changes that were made.
//
// While a change of permissions is in flight or has an unknown outcome, either answer is right. A member that is behind may use old
// permissions for a serializable read or a new watch, and an open watch keeps its permissions.
package auth
