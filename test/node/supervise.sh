#!/usr/bin/env bash
# supervise.sh FOLDER COMMAND...: runs COMMAND in new namespaces and child cgroups, then removes those and FOLDER.
# It ends COMMAND when standard input closes, which also happens when the caller is killed. Without COMMAND it only removes.
set -euo pipefail
folder=$1
shift

clean_up() {
  [ ! -f "$folder/cgroups" ] || while read -r cgroup; do
    # The kernel ends the processes of a namespace a moment after its first one.
    for _ in {1..100}; do
      if [ ! -d "$cgroup" ] || find "$cgroup" -depth -type d -exec rmdir {} + 2>/dev/null; then continue 2; fi
      sleep 0.1
    done
    echo "The cgroup $cgroup is still in use." >&2
    exit 1
  done <"$folder/cgroups"
  rm -rf --one-file-system "$folder"
}
trap clean_up EXIT
trap '' PIPE
[ $# -gt 0 ] || exit 0

# Children of the caller's cgroups, so that its limits hold for the node too.
while IFS=: read -r _ controllers path; do
  [ -n "$controllers" ] || continue
  parent=/sys/fs/cgroup/${controllers#name=}$path
  cgroup=$parent/$(basename "$folder")
  echo "$cgroup" >>"$folder/cgroups"
  mkdir "$cgroup"
  case $controllers in
    cpuset) for file in cpuset.cpus cpuset.mems; do cat "$parent/$file" >"$cgroup/$file"; done ;;
    memory) echo 6G >"$cgroup/memory.limit_in_bytes" ;;
    pids) echo 6000 >"$cgroup/pids.max" ;;
  esac
done </proc/self/cgroup

exec 3<&0
(
  trap - PIPE
  while read -r cgroup; do echo $BASHPID >"$cgroup/cgroup.procs"; done <"$folder/cgroups"
  exec setpriv --pdeathsig KILL unshare --net --mount --pid --cgroup --uts --ipc --fork --kill-child --mount-proc \
    --propagation private bash "$(dirname "$0")/isolate.sh" "$folder" "$@"
) </dev/null 3<&- &
node=$!
echo $node >"$folder/pid"
setpriv --pdeathsig KILL sh -c "read -r _; kill -KILL $node" <&3 &>/dev/null &
trap 'kill -KILL $node' INT TERM HUP
wait $node 2>/dev/null
