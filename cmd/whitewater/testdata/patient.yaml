version: 1
doc: For tests of real servers. The load ends as soon as every fault has taken effect and enough has happened, however slow the machine is.
load: { workload: register, rate: 150/s, clients: 2n, duration: 1s, warmup: 0s }
faults: { overtime: 1m }
