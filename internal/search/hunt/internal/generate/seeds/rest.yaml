# There are no requests for over a minute, so that the store's long timers run out, and then members restart.
version: 1
hunt: { weight: 0.7, needs: [simulation], presets: [slow-elections] }
load:
  rate: 20/s
  duration: 85s
  stages: [{ for: 10s, rate: 20/s }, { rate: 0 }, { for: 65s, rate: 0 }, { rate: 20/s }]
faults:
  at:
    - { t: 74s, do: kill | kill | stop, target: one | leader | all, for: 200ms }
