// Filters the outside systems that a verb queries by itself down to those that the person may read.
import { decidePolicy } from "../../approvals/policy/policy.ts";
import { toQuestion } from "../../approvals/policy/question.ts";
import type { Person } from "../../core/person.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import type { GaugeServer, PageServer, SignalServer, Systems } from "../../core/ports/systems.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import type { Deps } from "../deps.ts";
import { systemPlace } from "../plan/read-question.ts";

/** A rule must name the system, as it must for the system's own verbs. */
export function readableSystems(
  deps: Pick<Deps, "systems" | "clusters" | "policy" | "clock">,
  person: Person,
  { name, kind }: Pick<AnyAction, "name" | "kind">,
): Systems {
  const { systems, clusters } = deps;
  const mayRead = (server: SignalServer | PageServer | GaugeServer): boolean => {
    const infos =
      server.clusters.length === 0 ? clusters.all() : server.clusters.map((cluster) => clusters.get(cluster)?.info);
    const places = infos.map((info) =>
      systemPlace(server.system, { cluster: info?.name ?? "", environment: info?.environment ?? "" }),
    );
    const question = toQuestion({
      // What a change shows on its card is a read of metrics.
      verb: kind === "change" ? "metrics" : name,
      verbKind: kind === "change" ? "read" : kind,
      args: {},
      who: toPolicyRequester(person),
      beneficiary: null,
      dryRun: false,
      now: deps.clock.now(),
      places,
      risks: [],
    });
    return decidePolicy(deps.policy(), question).kind !== "deny";
  };
  return {
    instances: (system) => systems.instances(system),
    logs: () => systems.logs(),
    traces: () => systems.traces(),
    signals: () => systems.signals().filter(mayRead),
    pages: () => systems.pages().filter(mayRead),
    marks: () => [],
    tracker: () => null,
    gauges: () => systems.gauges().filter(mayRead),
    repositories: () => [],
  };
}
