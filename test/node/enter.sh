#!/usr/bin/env bash
# enter.sh FOLDER COMMAND...: runs COMMAND beside the node that `npm run test:node -- --serve` keeps.
set -euo pipefail
folder=$1
shift
mapfile -d '' variables <"$folder/environment"
exec nsenter --target "$(pgrep -P "$(cat "$folder/pid")")" --net --mount --pid --uts --ipc env -i -C "$PWD" "${variables[@]}" "$@"
