#!/bin/sh
# Reaper of one sandbox: waits until its standard input is closed, which the death of the process
# that holds the other end does too, then kills everything that was started for the work folder
# $1 and removes the folder. It kills by what the environment of a process says, never by name:
#   WEFT_CLUSTER_DIR=$1   the daemons
#   LOCAL_DIRS=$1/...     YARN containers, which outlive a NodeManager that was killed
# Rounds go on until nobody is left, because a dying NodeManager may just have started a container.
dir=$1
cat >/dev/null
living() { grep -lzE "^(WEFT_CLUSTER_DIR=$dir\$|LOCAL_DIRS=$dir/)" /proc/[0-9]*/environ 2>/dev/null | cut -d/ -f3; }
round=0
while pids=$(living); [ -n "$pids" ] && [ $round -lt 200 ]; do
  kill -9 $pids 2>/dev/null
  round=$((round + 1))
  sleep 0.05
done
# The file "cgroups" lists the cgroups of the sandbox. One can be removed only after its last process has gone.
groups=$(cat "$dir/cgroups" 2>/dev/null)
while groups=$(for g in $groups; do [ ! -d "$g" ] || echo "$g"; done); [ -n "$groups" ] && [ $round -lt 1200 ]; do
  for state in $(find $groups -name freezer.state); do echo THAWED >"$state"; done 2>/dev/null
  find $groups -depth -type d -exec rmdir {} + 2>/dev/null || sleep 0.1
  round=$((round + 1))
done
rm -rf "$dir"
[ -z "$pids$groups" ] && [ ! -e "$dir" ]
