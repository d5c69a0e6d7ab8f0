// Implements the port through which verbs choose a canary's Prometheus server and stop a canary.
import { checkOneCluster, narrowToCluster } from "../../core/config/cluster-scope.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import { refuse, withWrongValue } from "../../core/refusal.ts";
import { appendAudit, plainEvent } from "../../dispatch/api/audit.ts";
import { checkMayReadMetrics, gaugeServers } from "../../dispatch/api/reads.ts";
import { checkNoTemporaryChange, endEarly } from "../../dispatch/api/temporary-changes.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { checkRequesterOrApprover } from "../runbooks/control.ts";
import type { Canaries } from "./model/port.ts";

export function canariesPort(deps: Deps, person: Person): Canaries {
  return {
    checkRouteFree: (route, request) => checkNoTemporaryChange(deps.store.temporaryChanges, route, request),
    serverFor(cluster, instance) {
      const [server, other] = gaugeServers(deps, cluster).filter(({ name }) => name === (instance ?? name));
      if (server === undefined)
        return withWrongValue(instance, {
          ...refuse(
            "no-such-system",
            `${cluster} has no Prometheus${instance === undefined ? "" : ` “${instance}”`}, so the bot can't check a canary.`,
            "The bot's admin can add one to the configuration.",
          ),
          byOthers: true,
        });
      const mixed = checkOneCluster(server.title, narrowToCluster(server.clusterScope, cluster));
      if (other === undefined)
        return checkMayReadMetrics(deps, server, { person, query: "errors" }) ?? mixed ?? server.key;
      return refuse(
        "bad-argument",
        `Both ${server.title} and ${other.title} have metrics of ${cluster}.`,
        `Name one: \`/ops canary ROUTE BACKEND --instance ${server.name}\``,
      );
    },
    async stop(id) {
      const refusal = await deps.store.transact(async (tx) => {
        const temporary = await tx.temporaryChanges.get(id);
        const request = temporary?.canary === undefined ? null : await tx.requests.get(temporary.id);
        if (request === null || temporary?.outcome !== null)
          return refuse("request-over", `No canary is running as “${id}”.`, "See what runs: `/ops temporary`");
        // A runbook's step was approved with the runbook.
        const approved = request.requirement === null ? (request.under?.request ?? request.id) : request.id;
        // The refusal does not name the requester, because the request may belong to a private incident.
        if ((await checkRequesterOrApprover(tx, { ...request, request: approved }, person)) !== null)
          return refuse(
            "not-yours",
            `Only its requester or its approvers can stop ${id}.`,
            "To stop all changes: `/ops halt because REASON`",
          );
        if (temporary.ending !== null) return null;
        const details = { object: fullName(temporary.object), says: `${person.name} stopped it.` };
        await appendAudit(
          tx,
          { ...plainEvent("canary.stopped", { actor: person, details }), request: temporary.id },
          deps.channels.audit,
        );
        await endEarly(deps, tx, temporary, details.says);
        return null;
      });
      deps.nudge();
      return refusal;
    },
  };
}
