// `dataos get` lists resources in the columns of dataos-ctl, and `dataos details` shows one as YAML.

import { type JsonObject, listAt } from "../../../core/json/json.ts";
import { code, type Message, message, type Part } from "../../../core/messages/message.ts";
import { phoneTable, type TableLayout } from "../../../core/messages/phone-table.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { plural } from "../../../core/text/plural.ts";
import { flag, onOff } from "../../../core/verbs/params.ts";
import { yamlText } from "../../../kubernetes/yaml-text.ts";
import { listResources, readResource } from "../poros.ts";
import { formatRefPhrase, parseRef, type Ref, refFlags, refParams } from "../ref.ts";
import { displayValueAt, resourceStatus, runtimeStatus, withoutSecrets } from "../resource.ts";
import { system } from "../system.ts";
import { loadResource, withCanonicalRef } from "./parts.ts";

const columns = ["NAME", "VERSION", "TYPE", "WORKSPACE", "STATUS", "RUNTIME", "OWNER"];
const layout: TableLayout = {
  verdict: ["RUNTIME", "STATUS"],
  isProblem: ([, , , , status, runtime = ""]) => status !== "active" || /fail|error/.test(runtime),
};

function renderRow(object: JsonObject, { workspace }: Ref): readonly string[] {
  return [
    ...["name", "version", "type"].map((key) => displayValueAt(object, key)),
    workspace,
    resourceStatus(object),
    runtimeStatus(object),
    displayValueAt(object, "owner"),
  ];
}

const refSpec = { verb: "get", isNameOptional: true } as const;

export const get = withCanonicalRef(
  refSpec,
  system.read({
    name: "dataos get",
    usableBy: ["runbooks", "schedules"],
    shows: [],
    summary: "List the resources of a type",
    examples: ["dataos get -t workflow -w public -a", "dataos get -t depot -o finn"],
    params: {
      ...refParams,
      all: onOff("-a: of all owners, not only yours"),
      owner: flag({ usage: "USER", summary: "-o: of this owner" }),
      tags: onOff("with a column for tags"),
    },
    observe: async ({ api, userOf }, args, { person }) => {
      const ref = parseRef(args, refSpec);
      if (isRefusal(ref)) return ref;
      const user = await userOf(person);
      if (isRefusal(user)) return user;
      const read = await (ref.name === "" ? listResources(api, ref) : readResource(api, ref));
      if (isRefusal(read)) return read;
      return { ref, all: [read].flat(), owner: args.owner ?? (args.all || ref.name !== "" ? null : user) };
    },
    answer: ({ ref, all, owner }, { tags }, server): Message => {
      const shown = all.filter((resource) => owner === null || resource.owner === owner);
      const tagCells = (object: JsonObject) =>
        tags
          ? [
              listAt(object, "tags")
                .map((tag) => displayValueAt(tag))
                .join(", "),
            ]
          : [];
      const rows = shown
        .map((resource) => [...renderRow(resource, ref), ...tagCells(resource)])
        .sort(([a = ""], [b = ""]) => a.localeCompare(b));
      const count = `${rows.length || "No"} ${ref.type} ${plural(rows.length, "resource")}`;
      const summary = `${count}${owner === null ? "" : ` of ${owner}`} in ${ref.workspace || "the instance"} on ${server.title}`;
      const others = all.length - shown.length;
      const parts: Part[] = [{ kind: "heading", text: summary }];
      if (rows.length > 0)
        parts.push(phoneTable({ caption: summary, columns: [...columns, ...(tags ? ["TAGS"] : [])], rows }, layout));
      if (others > 0)
        parts.push({
          kind: "small",
          text: [`Others own ${others} more: `, code(`/ops dataos get ${refFlags(ref)} -a`)],
        });
      return message(summary, parts);
    },
  }),
);

export const details = withCanonicalRef(
  { verb: "details" },
  system.read({
    name: "dataos details",
    usableBy: ["runbooks", "schedules"],
    shows: [],
    summary: "Show a resource as YAML, without the values of secrets",
    examples: ["dataos details -t cluster -n minerva", 'dataos details -i "orders-nightly | v1 | workflow | public"'],
    params: refParams,
    observe: (dataos, args, commandContext) => loadResource(dataos, args, commandContext, { verb: "details" }),
    answer: ({ ref, live }, _args, server) => {
      const summary = `The ${formatRefPhrase(ref)} on ${server.title}`;
      return message(summary, [
        { kind: "heading", text: summary },
        phoneTable({ columns, rows: [renderRow(live, ref)] }, layout),
        { kind: "code", text: yamlText(withoutSecrets(live)) },
      ]);
    },
  }),
);
