# Four members are split in half, in two ways. Two of four aren't a quorum for a vote, a commit, or a read. A quorum that is rounded the
# wrong way only shows with an even number of members. The messages of the first split are lost, and those of the second arrive late.
version: 1
hunt: { needs: [partition], presets: [quick-elections], elastic: true }
target: { nodes: 4 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 8/s, clients: 16, timeout: 1s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 1s, do: partition, target: "n1,n2", shape: majority-minority, for: 2.5s, storm: true }
    - { t: 3.45s, do: reset, target: all, shape: members, for: 20ms, storm: true }
    - { t: 3.5s, do: partition, target: "n1,n3", shape: majority-minority, for: 2.5s, storm: true }
    - { t: 6s, do: checkpoint, for: 100ms, storm: true }
