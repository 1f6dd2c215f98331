# docs/FOUND.md#leases-that-a-change-of-the-members-renews describes the bug, and has the command.
version: 1
load:
  warmup: 0s
  requests:
    - p1 n1 grant 10 lease=7
    - p2 n2 [6s] inspect addresses
    - p3 n2 [6s] inspect addresses
    - p1 n1 [7s] timetolive 7
