# Members go through the same disturbance many times without a restart, so that what each one leaves behind adds up.
version: 1
hunt: { weight: 2, needs: [simulation], presets: [frequent-snapshots, quickest-elections], elastic: true, repeat: 9 }
target: { nodes: 3 }
load: { rate: 30/s, timeout: 300ms }
faults:
  at:
    - { t: 500ms, do: partition | lose | reset | clients | defrag | compact | move-leader | kill | pause | disk, target: n2, for: 300ms | 800ms }
