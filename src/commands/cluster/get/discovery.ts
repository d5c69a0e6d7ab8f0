// Answers `get api-resources` and `get api-versions` from the cluster's discovery, as kubectl's commands of those names do.

import { examplePart } from "../../../core/hint.ts";
import { apiVersionOf, type Kind } from "../../../core/kube/kube.ts";
import { type Message, message } from "../../../core/messages/message.ts";
import { printedAnswer } from "../../../core/messages/printed.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { alignColumns } from "../../../kubernetes/print/columns.ts";
import { type GetArgs, isWide, usesFields } from "./params.ts";

export const isDiscovery = ({ kind }: GetArgs): boolean => kind === "api-resources" || kind === "api-versions";

const condition = /^(?:namespaced=(?:true|false)|group=[\w.-]*|verbs=\w+)$/;

export async function answerDiscovery(
  cluster: Cluster,
  args: GetArgs,
  context: CommandContext,
): Promise<Message | Refusal> {
  const wanted = args.fieldSelector?.split(",") ?? [];
  if (args.name || args.selector || args.limit || usesFields(args) || !wanted.every((one) => condition.test(one)))
    return refuse(
      "bad-argument",
      `get ${args.kind} takes only -o wide, -o name, --no-headers and a --field-selector of group, namespaced and verbs.`,
      examplePart("get api-resources --field-selector group=apps,namespaced=true,verbs=list"),
    );
  const all = await cluster.kinds();
  if (isRefusal(all)) return all;
  const kinds = all.filter((kind) => wanted.every((one) => fieldsOf(kind).includes(one)));
  const title = `${args.kind.replace("api-", "API ")} of ${cluster.info.name}`;
  if (kinds.length === 0) return message(title, [{ kind: "text", icon: "info", text: [`No ${title} match.`] }]);
  const lines =
    args.kind === "api-versions" ? [...new Set(kinds.map(apiVersionOf))].sort() : resourceLines(kinds, args);
  const text = lines.join("\n");
  if (!context.isFiltered) return printedAnswer(title, text, `${args.kind}.txt`);
  const printed = { text, searched: `the ${title}`, notSearched: "groups whose server does not answer" };
  return { ...message(title, [{ kind: "code", text: "" }]), printed };
}

const fieldsOf = ({ group, namespaced, verbs }: Kind): readonly string[] => [
  `group=${group}`,
  `namespaced=${namespaced}`,
  ...verbs.map((verb) => `verbs=${verb}`),
];

/** Each kind once, in its preferred version, by group and name. */
function resourceLines(all: readonly Kind[], args: GetArgs): readonly string[] {
  const versions = Map.groupBy(all, ({ group, resource }) => `${group} ${resource}`);
  const kinds = [...versions.keys()].sort().flatMap((key) => versions.get(key)?.[0] ?? []);
  if (args.output?.format === "name") return kinds.map(({ resource, group }) => `${resource}${group && `.${group}`}`);
  const headers = ["NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND", "VERBS"];
  const rows = kinds.map((one) => [
    one.resource,
    one.shortNames.join(),
    apiVersionOf(one),
    String(one.namespaced),
    one.kind,
    one.verbs.join(),
  ]);
  return alignColumns(
    (args.noHeaders ? rows : [headers, ...rows]).map((row) => (isWide(args) ? row : row.slice(0, -1))),
  );
}
