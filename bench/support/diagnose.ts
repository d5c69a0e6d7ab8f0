// Benchmark process that runs `diagnose`, from facts to message, as impersonated users.
import { randomBytes } from "node:crypto";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { runDiagnosis } from "../../src/commands/cluster/diagnose/run.ts";
import { asClusterName } from "../../src/core/ids.ts";
import { noSystems } from "../../src/core/ports/systems.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { render } from "../../src/diagnosis/gather/render.ts";
import { gatherShared } from "../../src/diagnosis/gather/shared-work.ts";
import { openClusters } from "../../src/integrations/kubernetes/clusters.ts";
import { byName, personNamed } from "../../test/support/scripted-adapter.ts";
import { silent } from "./dispatch.ts";
import { detailOf, servePart } from "./serve-part.ts";
import { steppedClock } from "./stepped-clock.ts";

export interface DiagnoseQuery {
  /** `NAMESPACE/NAME` of a deployment; null for the whole cluster. */
  readonly workload: string | null;
  /** All ask at once. */
  readonly people: readonly string[];
}

export interface DiagnoseResult {
  readonly cpuMs: number;
  /** The longest that nothing else could run. */
  readonly heldMs: number;
  readonly says: readonly string[];
}

/** The group that may read everything. */
const readers = "sre";
const name = asClusterName("production");

await servePart(async () => {
  const { kubeconfig } = detailOf<{ readonly kubeconfig: string }>();
  const access = { kind: "kubeconfig", file: kubeconfig, context: "production" } as const;
  const clock = steppedClock();
  const clusters = await openClusters({
    clusters: [{ name, access, environment: "production", isDefault: true, unstablePaths: [], impersonation: byName }],
    clock,
    random: randomBytes,
    log: silent,
    version: "bench",
    secretTagKey: randomBytes(32),
  });
  clusters.start();
  await clusters.whenWarm();
  const ask = async (workload: string | null, who: string): Promise<string> => {
    const person = personNamed(who, [readers]);
    const seen = clusters.as({ kind: "person", person, role: null });
    const [namespace = "", object = ""] = workload?.split("/") ?? [];
    const found =
      workload === null ? [] : await seen.get(name)?.find({ namespace, name: object }, ["deployments.apps"]);
    if (found === undefined || isRefusal(found)) throw new Error(`${workload} was not found`);
    const target =
      found[0] === undefined
        ? { kind: "cluster" as const, cluster: name }
        : { kind: "object" as const, object: found[0] };
    const answer = await runDiagnosis({ clusters: seen, clock, systems: noSystems }, target, "UTC", gatherShared);
    return isRefusal(answer) ? answer.message : render(answer.diagnosis, { cluster: name, isWhole: false }).summary;
  };
  return {
    facts: {},
    answers: {
      step: (ms) => clock.step(Number(ms)),
      async diagnose(detail): Promise<DiagnoseResult> {
        const { workload, people } = detail as DiagnoseQuery;
        const holds = monitorEventLoopDelay({ resolution: 1 });
        holds.enable();
        const before = process.cpuUsage();
        const says = await Promise.all(people.map((who) => ask(workload, who)));
        const { user, system } = process.cpuUsage(before);
        // The last hold is counted when the loop turns once more.
        await new Promise((resolve) => setTimeout(resolve, 5));
        holds.disable();
        return { cpuMs: (user + system) / 1_000, heldMs: holds.max / 1e6, says };
      },
    },
    stop: () => clusters.close(),
  };
});
