// Runs the kubelet's contract on a real node, with shell scripts as programs.
import { after, describe, test } from "node:test";
import { Agent, fetch } from "undici";
import { startTestCluster } from "../cluster/start.ts";
import { output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { busyboxLayer, pushImage, registry } from "../node/images.ts";
import { kubeletContract } from "./kubelet.ts";
import { type KubeletTarget, type ProgramName, podSteps } from "./kubelet-pods.ts";

const idle = "sleep 9999 & wait";
const scripts: Record<Exclude<ProgramName, "missing">, string> = {
  serves: `touch /tmp/healthz; httpd -p 8080 -h /tmp; ${idle}`,
  hangs: idle,
  crashes: "echo 'panic: no settings'; sleep 3; exit 1",
  finishes: "echo done",
  "fills-memory": "sleep 1; exec tail /dev/zero",
  "fills-disk": `head -c 3000000 /dev/zero >/tmp/data; ${idle}`,
};
const layer = busyboxLayer();
for (const [program, script] of Object.entries(scripts))
  await pushImage(`program:${program}`, [layer], { Entrypoint: ["/bin/sh", "-c", `trap 'exit 0' TERM; ${script}`] });

const cluster = await startTestCluster();
const dispatcher = new Agent({ connect: { ca: cluster.caPem } });
const authorization = `Bearer ${cluster.tokenOf("admin")}`;
after(() => Promise.all([dispatcher.destroy(), cluster.stop()]));

const target: KubeletTarget = {
  imageOf: (program) => `${registry}/program:${program}`,
  fetch: (path, init) =>
    fetch(cluster.server + path, { ...init, dispatcher, headers: { ...init?.headers, authorization } }),
  // CrashLoopBackOff is sure to last only once the back-off is longer than a pod's sync, after up to six minutes.
  until: (what, ask) => until({ what, withinMs: 420_000, everyMs: 500 }, ask),
  async print(pod, line, times) {
    const script = `yes ${line} | head -n ${times} >/proc/1/fd/1`;
    await output(cluster.kubectl("admin", "-n", "default", "exec", pod, "--", "sh", "-c", script));
  },
};

// The cases mostly wait. With all at once, the kubelet would report too late for the short states.
describe("a real kubelet", { concurrency: 7 }, () => {
  for (const [index, [rule, check]] of Object.entries(kubeletContract).entries())
    test(rule, () => check(podSteps(target, `case-${index}`)));
});
