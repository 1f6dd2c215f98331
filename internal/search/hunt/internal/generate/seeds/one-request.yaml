# Clients send a single kind of operation until members restart. Other requests would make up for what that one fails to store.
version: 1
hunt: { weight: 2, requests: one-kind }
faults:
  at:
    - { t: 2s, do: kill | kill | stop, target: one | leader | all, for: 200ms }
