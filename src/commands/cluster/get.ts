// `get`: lists objects of any kinds as kubectl does, as the API server's table or in a format of `--output`.

import type { Message } from "../../core/messages/message.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { checkNamespace, clusterFor, listIn } from "../../kubernetes/live/cluster-scope.ts";
import { buildAnswer, maxTableRows } from "./get/answer.ts";
import { collect } from "./get/collect.ts";
import { answerDiscovery, isDiscovery } from "./get/discovery.ts";
import { getParams, maxObjects } from "./get/params.ts";
import { mayAnswerPlainly, withFlagsLeftOut, withoutFieldFlags } from "./get/plain-table.ts";
import { checkWanted, mayGet, placeOf, type Reading } from "./get/policy.ts";
import { resolveWanted, type Wanted } from "./get/wanted.ts";

export const get = defineRead({
  name: "get",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "List objects of a kind",
  examples: [
    "get pods -n shop",
    "get deploy/checkout -n shop",
    "get nodes --cluster production",
    "get secrets -n shop",
    "get pods -l team=payments -A",
    "get deploy,configmaps,secrets -n shop -o yaml",
    "get pods -n shop --sort-by .status.startTime -o custom-columns=NAME:.metadata.name,NODE:.spec.nodeName",
  ],
  params: getParams,
  needs: ["clusters", "checks"],
  looksAt: async ({ clusters }, args) => {
    const cluster = clusterFor(clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    if (isDiscovery(args)) return [listIn(cluster, args.namespace ?? null, args.kind)];
    const wanted = await resolveWanted(cluster, args);
    return isRefusal(wanted) ? wanted : wanted.map((one) => placeOf({ cluster, args }, one));
  },
  // Thousands of objects are printed in slices between other work, which `answer` could not do.
  observe: async ({ clusters, checks }, args, context): Promise<Message | Refusal> => {
    const cluster = clusterFor(clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    if (isDiscovery(args)) return answerDiscovery(cluster, args, context);
    const wanted = await resolveWanted(cluster, args);
    if (isRefusal(wanted)) return wanted;
    const reading = { cluster, checks, args };
    const denied = wanted.map((one) => checkWanted(reading, one)).find(isRefusal);
    if (denied !== undefined) return denied;

    const answer = await list(reading, wanted, context);
    const lacksDescribe = isRefusal(answer) && answer.code === "denied-by-policy";
    if (!lacksDescribe || !mayAnswerPlainly(args, context)) return answer;

    // The policy has only been asked about the command with its flags.
    const plain = { ...reading, args: withoutFieldFlags(args) };
    if (!wanted.every((one) => mayGet(plain, one))) return answer;
    const table = await list(plain, wanted, context);
    return isRefusal(table) ? table : withFlagsLeftOut(table, args, answer);
  },
  answer: (answer) => answer,
});

async function list(reading: Reading, wanted: readonly Wanted[], context: CommandContext): Promise<Message | Refusal> {
  const { cluster, args } = reading;
  const isForPerson = !context.isForProgram && context.stepOf === undefined;
  const listing = await collect(reading, wanted, args.limit ?? (isForPerson ? maxObjects : maxTableRows));
  if (isRefusal(listing)) return listing;

  const namespace = wanted.find((one) => one.namespace !== null)?.namespace;
  const missing = listing.items.length === 0 && namespace ? await checkNamespace(cluster, namespace) : null;
  return missing ?? buildAnswer({ ...reading, wanted, listing }, context);
}
