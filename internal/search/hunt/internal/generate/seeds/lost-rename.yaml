# Members replace files, go on writing, and then lose power on a file system that promises no more than POSIX does.
version: 1
hunt: { weight: 2.5, needs: [posix, defrag, power-loss], presets: [frequent-snapshots] }
target: { file-system: posix }
load: { workload: register, mix: { write: 90, read: 10 }, keys: { val-size: 1KiB } }
faults:
  at:
    - { t: 500ms, do: defrag, target: n1, for: 100ms }
    - { t: 1.7s, do: power-loss, target: all, shape: lost-rename, for: 100ms }
