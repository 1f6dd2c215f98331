# docs/FOUND.md#an-invalid-address-that-ends-the-cluster describes the bug, and has the command.
version: 1
load:
  warmup: 0s
  requests:
    - p1 n1 [6s] call "Cluster.MemberAdd peerURLs:\"http://127.0.0.1:0\" isLearner:true"
    - p1 n1 call "Cluster.MemberUpdate ID:7" # 7 stands for the learner that was just added
