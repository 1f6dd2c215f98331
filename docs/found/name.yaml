# docs/FOUND.md#a-long-name-that-ends-the-cluster describes the bug, and has the command.
version: 1
load: { warmup: 0s, requests: ['p1 n1 call "Auth.RoleAdd name:\"x*40000\""'] }
