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
package auth
