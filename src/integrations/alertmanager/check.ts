// The weekly check of Alertmanager silences: reports long ones, duplicates and too many.

import { trackWait } from "../../core/async/waiting.ts";
import type { SystemInstance } from "../../core/ports/systems.ts";
import { isRefusal } from "../../core/refusal.ts";
import { dayMs } from "../../core/time/duration.ts";
import type { Check, CheckContext, Verdict } from "../../core/verbs/check.ts";
import { targetCluster } from "../../core/verbs/params.ts";
import { placesOfInstance } from "../system/choose.ts";
import { targetsOtherClusters } from "./clusters.ts";
import type { Alertmanager } from "./port.ts";
import { matchersText, type Silence } from "./silence-data.ts";
import { system } from "./system.ts";

const maxDays = 7;
const maxSilences = 20;

export const silencesCheck: Check = {
  name: "silences",
  set: "weekly",
  async run(context) {
    const cluster = targetCluster(context.target);
    const servers = context.ports.systems
      .instances(system.name)
      .filter(({ clusters }) => cluster === null || clusters.length === 0 || clusters.includes(cluster));
    return (await Promise.all(servers.map((server) => checkServer(context, server)))).flat();
  },
};

async function checkServer({ ports, target }: CheckContext, server: SystemInstance): Promise<readonly Verdict[]> {
  const denied = ports.checks.denies("silences", placesOfInstance(system.name, server), { instance: server.name });
  if (denied !== null) return [{ unchecked: `${server.title}: ${denied}` }];
  const all = await trackWait(server.title, (server.port as Alertmanager).silences());
  if (isRefusal(all)) return [{ unchecked: all.message }];
  const cluster = targetCluster(target);
  const isElsewhere = ({ matchers }: Silence): boolean =>
    (cluster !== null && targetsOtherClusters(server.clusterScope, matchers, cluster)) ||
    (target.kind === "namespace" &&
      matchers.some(({ name, how, value }) => name === "namespace" && how === "=" && value !== target.namespace));
  return checkSilences(
    all.filter((silence) => silence.state === "active" && !isElsewhere(silence)),
    server,
  );
}

function checkSilences(active: readonly Silence[], { key, name, title }: SystemInstance): readonly Verdict[] {
  const list = { label: "Show silences", command: `silences --instance ${name}` };
  const byEnd = active.toSorted((a, b) => a.endsAt - b.endsAt || a.id.localeCompare(b.id));
  const last = new Map(byEnd.map((silence) => [matchersText(silence.matchers), silence]));
  const verdicts = byEnd.map((silence): Verdict => {
    const matchers = matchersText(silence.matchers);
    const days = Math.ceil((silence.endsAt - silence.startsAt) / dayMs);
    const problem =
      last.get(matchers) !== silence
        ? "repeats another one"
        : days > maxDays
          ? `lasts ${days} days (limit ${maxDays})`
          : null;
    const fix = /^\w[\w-]{3,63}$/.test(silence.id)
      ? { label: "End it", command: `unsilence ${silence.id} --instance ${name}` }
      : list;
    const message = `The silence of ${matchers} by ${silence.createdBy} ${problem}`;
    return { key: `${key} ${silence.id}`, problem: problem === null ? null : { message, fix } };
  });
  const message = `${title} has ${active.length} silences in force (limit ${maxSilences})`;
  return [{ key, problem: active.length > maxSilences ? { message, fix: list } : null }, ...verdicts];
}
