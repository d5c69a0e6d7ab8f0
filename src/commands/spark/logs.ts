// `spark logs`: shows the log of a Spark application's driver or of one executor.

import { exactName, type ObjectRef, typedName } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { Ports } from "../../core/ports/index.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { parsedFlag, wholeNumber } from "../../core/verbs/params.ts";
import { type Live, requireCluster } from "../../kubernetes/live/live.ts";
import { appState, driverPodName, listExecutors } from "../../kubernetes/spark/state.ts";
import { settleTail } from "../cluster/logs/params.ts";
import { logs } from "../cluster/logs.ts";
import { statusHint } from "./applications/plan.ts";
import { readRun, sparkTarget } from "./applications/read.ts";

const executor = { usage: "ID", summary: "an executor instead of the driver", min: 1, max: 999_999 };
const { since, until, grep, tail, container } = logs.params;
const oneContainer = { previous: false, selector: undefined, allContainers: false, prefix: false, timestamps: false };

export const sparkLogs = defineRead({
  name: "spark logs",
  usableBy: ["runbooks", "schedules"],
  shows: ["logs"],
  summary: "Show the log of a Spark driver or executor",
  examples: [
    "spark logs orders-rollup",
    "spark logs orders-rollup --grep ERROR",
    "spark logs clickstream --executor 2",
  ],
  params: {
    target: sparkTarget,
    executor: parsedFlag(executor, wholeNumber(executor)),
    since,
    until,
    grep,
    tail,
    container,
  },
  needs: logs.needs,
  settle: settleTail,
  async observe(ports, args, commandContext) {
    const run = await readRun(ports.clusters, args.target);
    if (isRefusal(run)) return run;
    const name = choosePod(run, args.executor);
    if (isRefusal(name)) return name;
    const cluster = requireCluster(ports.clusters, run.ref.cluster);
    const kind = isRefusal(cluster) ? cluster : await cluster.kindOf("pods");
    if (isRefusal(kind)) return kind;
    const target = { ...run.ref, kind, name, uid: "" };
    const denied =
      (await checkLogsNotDenied(ports, target, commandContext.person)) ??
      (await checkLogsNotDenied(ports, args.target, commandContext.person));
    if (denied !== null) return denied;
    const read = await logs.observe(ports, { ...args, ...oneContainer, target }, commandContext);
    if (!isRefusal(read) || read.code !== "no-such-target") return read;
    return refuse(
      "no-logs",
      `The pod ${name} no longer exists, and its log went with it.`,
      `To see how the run ended: \`/ops diagnose ${typedName(run.ref)}\``,
    );
  },
  answer: (facts, args, commandContext) => logs.answer(facts, { ...args, ...oneContainer }, commandContext),
});

function choosePod({ object, ref }: Live, id: number | undefined): string | Refusal {
  const name = typedName(ref);
  if (id === undefined)
    return (
      driverPodName(object) || refuse("no-logs", `${name} has no driver: it is ${appState(object)}.`, statusHint(ref))
    );
  const found = listExecutors(object).find((candidate) => candidate.id === id);
  return (
    found?.pod ?? refuse("no-logs", `${name} has no executor ${id}.`, `List them: \`/ops spark executors ${name}\``)
  );
}

/** Only an explicit deny rule counts, because a policy may allow `spark logs` without allowing `logs` to anybody. */
async function checkLogsNotDenied(
  { policy }: Pick<Ports, "policy">,
  object: ObjectRef,
  person: Person,
): Promise<Refusal | null> {
  const simulated = {
    verb: "logs",
    target: { kind: "object", object },
    args: { target: exactName(object) },
    gains: null,
  } as const;
  const question = await policy.simulate(simulated, person);
  const decision = isRefusal(question) ? question : await policy.decide(question);
  if (isRefusal(decision)) return decision;
  if (decision.kind !== "deny" || decision.code === "no-rule") return null;
  return refuse(
    "denied-by-policy",
    `A policy rule denies you the logs of ${typedName(object)}.`,
    `To see which: \`/ops can-i logs ${typedName(object)}\``,
  );
}
