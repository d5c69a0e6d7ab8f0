// Benchmarks planning and deciding the deletion of a namespace with 5,000 objects against one with 500.
import { namespace } from "../demo/cluster/seed/workload.ts";
import { decidePolicy } from "../src/approvals/policy/policy.ts";
import { noEffects } from "../src/core/ports/effects.ts";
import { isRefusal } from "../src/core/refusal.ts";
import { buildQuestion } from "../src/dispatch/plan/question.ts";
import { makePerson, makePolicy, makeRequirement, makeRule, votes } from "../test/approvals/make.ts";
import { openVerbHarness, type VerbHarness } from "../test/commands/harness.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";

const sizes = [500, 5_000] as const;
const approvals = { kind: "approvals", requirement: makeRequirement(votes(1, "leads")) } as const;

/** The condition reads each object's name, so every object is decided by every rule. */
const policy = makePolicy([
  makeRule("all", {}, { kind: "allow" }),
  ...Array.from({ length: 18 }, (_, team) => makeRule(`team-${team}`, { labels: { team: `t${team}` } }, approvals)),
  makeRule("last", { if: { expression: 'place.name == "o499"', zone: "UTC" } }, approvals),
]);

export async function measure({ guards }: BenchOptions): Promise<readonly Figure[]> {
  const harness = await openVerbHarness({}, sizes.flatMap(namespaceOf));
  try {
    const rounds = [];
    // The first round is not counted: it loads the code and warms the compiler.
    for (let round = 0; round <= (guards ? 1 : 5); round++)
      rounds.push({ few: await decideOnce(harness, sizes[0]), many: await decideOnce(harness, sizes[1]) });
    const counted = rounds.slice(1);
    return (guards ? (["calls"] as const) : (["calls", "cpu"] as const)).flatMap((what): readonly Figure[] => {
      const [few, many] = [counted.map((round) => round.few[what]), counted.map((round) => round.many[what])];
      const unit = what === "cpu" ? "ms" : "count";
      return [
        { name: `affected.${what}.500`, value: median(few), unit },
        { name: `affected.${what}.5000`, value: median(many), unit },
        {
          name: `affected.${what}.against`,
          value: medianRatio(many, few),
          unit: "ratio",
          bound: atMost(10),
          decides: true,
        },
      ];
    });
  } finally {
    await harness.close();
  }
}

const namespaceOf = (size: number) => [
  namespace(`n${size}`, {}),
  ...Array.from({ length: size }, (_, index) => ({
    apiVersion: "v1",
    kind: ["ConfigMap", "Secret", "ServiceAccount"][index % 3] ?? "",
    metadata: { namespace: `n${size}`, name: `o${index}`, labels: { team: `t${index % 3}` } },
  })),
];

async function decideOnce({ sample, plan, ports }: VerbHarness, size: number) {
  sample.forgetRequests();
  const before = process.cpuUsage();
  const planned = await plan(`delete namespace/n${size}`);
  if (isRefusal(planned)) throw new Error(planned.message);
  const verb = {
    action: { name: "delete", kind: "change", params: {} },
    invocation: { verb: "delete", args: {} },
  } as const;
  const context = { person: makePerson("ana"), now: 0, dryRun: false };
  const question = await buildQuestion({ ...ports, effects: noEffects }, verb, planned, context);
  const decision = isRefusal(question) ? question : decidePolicy(policy, question);
  const { user, system } = process.cpuUsage(before);
  const found = Object.values(planned.affects ?? {}).flat().length;
  if (decision.kind !== "approvals" || decision.rules.length !== 4 || found < size)
    throw new Error(`It found ${found} of ${size} objects, and the decision is ${decision.kind}.`);
  return { calls: sample.requests().length, cpu: (user + system) / 1_000 };
}
