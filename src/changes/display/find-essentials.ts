// Finds what approvers ask first about an object: its commands, images, schedules, hosts, rights and Secrets.
// It goes by the names of fields, so it also reads custom resources.

import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { formatShellWords } from "../../core/verbs/shell-words.ts";

export const essentialTopics = ["commands", "images", "schedules", "hosts", "rights", "Secrets"] as const;

export interface Essential {
  readonly topic: (typeof essentialTopics)[number];
  readonly line: string;
}

/** The fields of these kinds are data or schemas, whatever their names. */
export const holdsOnlyData = (kind: string): boolean => kind === "ConfigMap" || kind === "CustomResourceDefinition";

/** The object must be redacted already. */
export function findEssentials(object: JsonObject | null): readonly Essential[] {
  if (object === null || holdsOnlyData(textAt(object, "kind"))) return [];
  if (object.kind !== "Secret" || object.apiVersion !== "v1") return findIn(object, "");
  const keys = Object.keys({ ...mapAt(object, "data"), ...mapAt(object, "stringData") });
  return [{ topic: "Secrets", line: `writes a Secret with ${keys.join(", ") || "no keys"}` }];
}

function findIn(value: Json, field: string): readonly Essential[] {
  if (Array.isArray(value)) return listAt(value).flatMap((item) => findIn(item, field));
  if (!isJsonObject(value) || /^(?:metadata|selector|matchLabels|nodeSelector)$/.test(field)) return [];
  return [
    ...essentialTopics.flatMap((topic) => finders[topic](value, field).map((line) => ({ topic, line }))),
    ...Object.entries(value).flatMap(([key, item]) => findIn(item, key)),
  ];
}

/** The texts in these fields, each of which may be a list. */
const texts = (map: JsonObject, ...fields: readonly string[]): readonly string[] =>
  fields.flatMap((field) => map[field] ?? []).flatMap((item) => (typeof item === "object" ? [] : String(item)));

const finders: Readonly<Record<Essential["topic"], (map: JsonObject, field: string) => readonly string[]>> = {
  commands: (map) => {
    const words = texts(map, "command", "args");
    return words.length === 0 ? [] : [`${"command" in map ? "command" : "args"}: ${formatShellWords(words)}`];
  },
  images: (map) => texts(map, "image").map((image) => `image: ${image}`),
  schedules: (map) =>
    texts(map, "schedule", "schedules").map((cron) => ["schedule:", cron, ...texts(map, "timeZone")].join(" ")),
  hosts: (map) =>
    texts(map, "host", "hosts", "hostname", "hostnames", "dnsNames", "externalName").map((host) => `host: ${host}`),
  rights: (map) => [
    ...ruleLines(map),
    ...bindingLines(map),
    ...texts(map, "serviceAccountName").map((name) => `service account: ${name}`),
  ],
  Secrets: (map, field) =>
    texts(map, "secretName", ...(/secret(?:s|(?:Key)?Ref)?$/i.test(field) ? ["name"] : [])).map(
      (name) => `uses Secret ${name}`,
    ),
};

function ruleLines(map: JsonObject): readonly string[] {
  const list = (...fields: readonly string[]) => texts(map, ...fields).join(", ");
  const [verbs, targets, names] = [list("verbs"), list("resources", "nonResourceURLs"), list("resourceNames")];
  return verbs === "" || targets === "" ? [] : [`rights: ${verbs} on ${targets}${names && ` named ${names}`}`];
}

function bindingLines({ roleRef, subjects }: JsonObject): readonly string[] {
  const name = (ref: Json) => `${textAt(ref, "kind")} ${texts(mapAt(ref), "namespace", "name").join("/")}`;
  return roleRef === undefined
    ? []
    : listAt(subjects).map((subject) => `rights: ${name(roleRef)} for ${name(subject)}`);
}
