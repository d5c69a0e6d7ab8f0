// Runs the kubelet's contract on the sample cluster, with a stepped clock.
import { after, test } from "node:test";
import { startFixture } from "../demo/cluster/fixture.ts";
import { kubeletContract } from "./kubelet.ts";
import { type KubeletTarget, podSteps } from "./kubelet-pods.ts";

/** No state lasts less than a step at this pace. */
const [stepMs, podReadyMs] = [1000, 2500];

const { cluster } = await startFixture({
  podReadyMs,
  imageTrouble: { hangs: "unready", crashes: "crash", missing: "missing", "fills-memory": "oom", "fills-disk": "disk" },
});
after(() => cluster.stop());

const target: KubeletTarget = {
  imageOf: (program) => `program:${program}`,
  fetch: (path, init) =>
    fetch(cluster.url + path, { ...init, headers: { ...init?.headers, authorization: "Bearer admin" } }),
  async print(name, line, times) {
    for (let count = 0; count < times; count += 1)
      cluster.writeLog({ namespace: "default", name, container: "app" }, line);
  },
  async until(what, ask) {
    for (let step = 0; step < 120; step += 1) {
      const answer = await ask();
      if (answer !== undefined) return answer;
      cluster.advance(stepMs);
    }
    throw new Error(`${what}: not within two minutes`);
  },
};

for (const [index, [rule, check]] of Object.entries(kubeletContract).entries())
  test(rule, () => check(podSteps(target, `case-${index}`)));
