<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="17" failures="2" errors="1" skipped="1">
  <testsuite name="register-chaos" tests="10" failures="2" errors="1" skipped="1" time="60.000" timestamp="2026-11-22T06:15:00">
    <properties>
      <property name="run" value="20261122T061500Z-7f3a"></property>
      <property name="seed" value="42"></property>
      <property name="target" value="etcd 3.7.3"></property>
      <property name="program" value="whitewater 0.1.0"></property>
      <property name="repro" value="whitewater replay 20261122T061500Z-7f3a"></property>
      <property name="verdict" value="VIOLATION"></property>
      <property name="exit_code" value="1"></property>
    </properties>
    <testcase classname="register-chaos.seed=42.checks" name="linearizable" time="0.650">
      <failure type="violation" message="key r17 is not linearizable: a read returned an older value">Stale read: a client read an old state, although a newer write had finished&#xA;key r17 is not linearizable: a read returned an older value&#xA;  op 100  31.040 – 31.102 s  client 11  n3  put r17 12 → ok&#xA;  op 101  31.120 – 31.204 s  client 4  n3  put r17 17 → ok&#xA;  op 102  31.241 – 31.260 s  client 9  n3  get r17 → 17&#xA;  op 103  31.288 – 31.301 s  client 2  n1  get r17 → 12&#xA;  before these, r17 is 12&#xA;  client 2 was told 12 after client 9 had been told 17: no order has both&#xA;  n1 was back 0.9 s after a kill, term 3&#xA;  pause n2 was active&#xA;</failure>
    </testcase>
    <testcase classname="register-chaos.seed=42.checks" name="durable" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.checks" name="revisions" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.checks" name="leader-terms" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.checks" name="crashes" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.checks" name="activity" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.claims" name="read.p99{quiet} &lt; 25ms" time="0" file="scenarios/register-chaos.yaml"></testcase>
    <testcase classname="register-chaos.seed=42.claims" name="recovery.max &lt; 2s" time="0" file="scenarios/register-chaos.yaml">
      <failure type="claim" message="measured 2.80 s: kill n1 (leader)"></failure>
    </testcase>
    <testcase classname="register-chaos.seed=42.claims" name="read.p99{quiet} &lt; 1.94ms" time="0" file="scenarios/register-chaos.yaml">
      <error type="unknown" message="measured 1.93 ms 1.77 ms – 2.10 ms: the confidence interval includes the threshold; run ~650 s longer"></error>
    </testcase>
    <testcase classname="register-chaos.seed=42.faults" name="clock" time="0">
      <skipped message="not tested: clock: no CAP_SYS_TIME"></skipped>
    </testcase>
  </testsuite>
  <testsuite name="register-chaos" tests="7" failures="0" errors="0" skipped="0" time="20.000" timestamp="2026-11-22T06:15:00">
    <properties>
      <property name="run" value="20261122T061500Z-7f3a"></property>
      <property name="seed" value="42"></property>
      <property name="target" value="etcd 3.7.3"></property>
      <property name="program" value="whitewater 0.1.0"></property>
      <property name="repro" value="whitewater replay 20261122T061500Z-7f3a"></property>
      <property name="verdict" value="PASS"></property>
      <property name="exit_code" value="0"></property>
    </properties>
    <testcase classname="register-chaos.seed=42.checks" name="linearizable (2)" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.checks" name="durable (2)" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.checks" name="revisions (2)" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.checks" name="leader-terms (2)" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.checks" name="crashes (2)" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.checks" name="activity (2)" time="0.650"></testcase>
    <testcase classname="register-chaos.seed=42.claims" name="read.p99{quiet} &lt; 25ms (2)" time="0" file="scenarios/register-chaos.yaml"></testcase>
  </testsuite>
</testsuites>
