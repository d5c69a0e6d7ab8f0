// Healthy containers that look like one of the faults.
import { asUser, exec, get, mount, type Rows, readOnlyRoot, redis, sh, volume } from "./row.ts";

export const oddities: Rows = {
  "logs-errors": { ...sh("touch /x; echo 'ERROR connection refused'; exec /app/serve"), ...readOnlyRoot },
  "admin-on-loopback": { ...sh("echo Listening on 127.0.0.1:9000; sleep 15; exec /app/serve"), readinessProbe: get() },
  "unused-subpath": { ...mount("/etc/extra", { subPath: "absent" }), config: { a: "x" } },
  "slow-hook": { lifecycle: { postStart: exec("sleep", "20") } },
  "slow-start": { ...sh("sleep 45; exec /app/serve"), startupProbe: { ...get(), failureThreshold: 60 } },
  "crashed-once": {
    ...sh("[ -e /data/x ] && exec /app/serve; touch /data/x; exit 1"),
    ...mount("/data"),
    ...volume({ emptyDir: {} }),
  },
  "optional-secret": { envFrom: [{ secretRef: { name: "absent", optional: true } }], ...asUser },
  "request-in-millibytes": { resources: { requests: { memory: "512m" } } },
  "redis-warnings": redis("bind 127.0.0.1"),
};
