# Apache ZooKeeper. ../README.md describes it.
# It needs java, and Debian's libzookeeper-java and libslf4j-java. Whitewater builds the client program.
version: 1
name: zookeeper
doc: Apache ZooKeeper, with one znode for each key
command: [java, -Xmx256m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -XX:-UsePerfData,
  -cp, "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar", org.apache.zookeeper.server.quorum.QuorumPeerMain, zoo.cfg]
ports: [client, quorum, election]
peers: { each: "server.{peer.number}={peer.address.quorum}:{peer.port.election};{peer.address}", join: "\n", self: true }
files:
  "{data}/myid": "{number}"
  zoo.cfg: |
    dataDir={data}
    tickTime=500
    initLimit=8
    syncLimit=4
    standaloneEnabled=false
    preAllocSize=1024
    forceSync={setting.force-sync}
    snapCount={setting.snap-count}
    admin.enableServer=false
    4lw.commands.whitelist=srvr
    {peers}
settings:
  force-sync: ["yes"]             # with --node-arg force-sync=no, a power loss takes acknowledged writes
  snap-count: [100000, 500, 50]
election-timeout: 5s              # an election that fails takes initLimit ticks
max-value: 512KiB                 # jute.maxbuffer limits a request to 1 MB
simulate: { client: ./client }

levels:
  linearizable: { reads: linearizable }   # a write precedes each read, because sync doesn't ask a quorum
  sequential: { reads: sequential }       # ZooKeeper's own reads, which any member answers from its copy
