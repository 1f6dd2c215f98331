# docs/FOUND.md#a-hash-that-stays-that-of-the-empty-store describes the bug, and has the command.
version: 1
target: { nodes: 1 }
load:
  program: [n1 KV.Compact, 'n1 KV.Put key:"a"', n1 Maintenance.HashKV, expect hash 1436260321]
