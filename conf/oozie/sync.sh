#!/bin/sh
# Runs weft sync for sync.xml. The first argument is "flags=" and any number of flags, separated by spaces.
# Oozie discards the output of an action that fails, and the cause with it. So this script always succeeds.
set -f
flags=${1#flags=}
shift

for retries in 3 2 1 0; do
  # shellcheck disable=SC2086 # each flag is an argument
  result=$(./weft sync --submit "$@" $flags -o properties)
  code=$?
  # A retry may help after an outage (5), a lost application (8), or SIGKILL (137).
  case $code in
    5 | 8 | 137) [ "$retries" -eq 0 ] || sleep "$RETRY_SECONDS" ;;
    *) break ;;
  esac
done
printf '%s\nexit_code=%s\n' "$result" "$code"
