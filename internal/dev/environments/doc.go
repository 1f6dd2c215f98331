// Package environments tests the program under the restrictions that users' machines have: no root, no namespaces or FUSE, few file
// descriptors, and none of Linux's features. Only the processes that the tests start are restricted.
package environments
