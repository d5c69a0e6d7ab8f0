#!/usr/bin/env bash
# isolate.sh FOLDER COMMAND...: process 1 of the node's namespaces. It hides the machine from a kubelet, then runs COMMAND.
# TEST_NODE_READS lists, with colons, the folders that must stay readable even if they are below a hidden one.
set -euo pipefail
[ $$ = 1 ] || { echo "Only supervise.sh may start this: it would change the machine's mounts." >&2; exit 1; }
folder=$1
shift

echo real-node >/proc/sys/kernel/hostname
ip link set lo up
ip link add cni0 address 02:00:0a:58:00:01 type bridge
ip address add 10.88.0.1/16 dev cni0
ip link set cni0 up
# The cluster IPs of the API server and of DNS. There is no default route.
for address in 10.96.0.1 10.96.0.10; do ip address add $address/32 dev lo; done

replace_file() {
  local copy=$folder/replaced${1//\//-}
  echo "$2" >"$copy"
  mount --bind -o ro "$copy" "$1"
}

IFS=: read -ra reads <<<"$TEST_NODE_READS"
kept=("${reads[@]}" "$folder")
descriptors=()
for path in "${kept[@]}"; do
  exec {descriptor}<"$path"
  descriptors+=("$descriptor")
done
resolver=$(realpath -m /etc/resolv.conf)
# These hold the machine's sockets.
for path in /run /tmp /dev/shm; do mount -t tmpfs tmpfs $path; done
for index in "${!kept[@]}"; do
  path=${kept[index]} descriptor=${descriptors[index]}
  mkdir -p "$path"
  mount --no-canonicalize --bind "/proc/self/fd/$descriptor" "$path"
  [ "$path" = "$folder" ] || mount -o remount,bind,ro "$path"
  exec {descriptor}<&-
done
cd "$PWD"

# A new sysfs shows this namespace's interfaces, and each cgroup's root is then the node's own.
umount --recursive --lazy /sys
mount -t sysfs -o ro sysfs /sys
mount -t tmpfs tmpfs /sys/fs/cgroup
while IFS=: read -r _ controllers _; do
  [ -n "$controllers" ] || continue
  mkdir "/sys/fs/cgroup/${controllers#name=}"
  mount -t cgroup -o "${controllers/name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
done </proc/self/cgroup

mount --bind /proc/sys /proc/sys
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,ro /proc/sys
# The kubelet writes each of these unless it has this value, and they belong to the whole machine.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  replace_file "/proc/sys/${setting%=*}" "${setting#*=}"
done
[ ! -e /dev/kmsg ] || mount --bind /dev/null /dev/kmsg
[[ $resolver != /run/* ]] || install -D /dev/null "$resolver"
replace_file "$resolver" "nameserver 10.96.0.10"
replace_file /etc/hosts "127.0.0.1 localhost real-node"
for path in /var/log /var/lib; do
  mkdir -p "$folder$path"
  mount --bind "$folder$path" $path
done
mount -o remount,bind,ro /
mount --make-rshared /
exec tini-static -- "$@"
