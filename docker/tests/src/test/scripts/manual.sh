#!/usr/bin/env bash
# What the commands of the manual need: moldau and Kafka's tools on the path, and a stand-in for further terminals.
export MOLDAU_JVM_OPTS=-XX:TieredStopAtLevel=1
starts=0

moldau() {
  "${LAUNCHER:?}" "$@"
}

kafka_tool() {
  "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "${KAFKA_TOOLS:?}" "$@"
}
kafka-reassign-partitions.sh() { kafka_tool org.apache.kafka.tools.reassign.ReassignPartitionsCommand "$@"; }
kafka-cluster.sh() { kafka_tool org.apache.kafka.tools.ClusterTool "$@"; }

in_background() {
  starts=$((starts + 1))
  "$@" >"start-$starts.log" 2>&1 &
}

await_nodes() {
  local start
  for ((start = 1; start <= starts; start++)); do
    await grep 'is ready: node' "start-$start.log"
  done
}
