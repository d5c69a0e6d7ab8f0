// Replaces a KSOPS generator by built-in ones that make the same objects with dummy values. Nothing is decrypted or run.
// Source: ksops.go of viaduct-ai/kustomize-sops, and UpdateResourceOptions of sigs.k8s.io/kustomize/api 0.21.
import { hash } from "node:crypto";
import { posix } from "node:path";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { addDummy } from "./dummies.ts";
import { joinInside } from "./files.ts";
import type { Place, Walk } from "./kustomize-copy.ts";
import { cannotRender, checkKeys, type Refused, unsupported } from "./refused.ts";
import { blockRender, textsAt } from "./work.ts";

export const isKsops = ({ apiVersion, kind }: JsonObject): boolean =>
  apiVersion === "viaduct.ai/v1" && kind === "ksops";

export async function replaceKsops(
  walk: Walk,
  place: Place,
  { config, where }: { readonly config: JsonObject; readonly where: string },
): Promise<readonly JsonObject[]> {
  const { work } = walk;
  blockRender(work, await checkConfig(walk, config, where));
  const generators: JsonObject[] = [];
  for (const file of textsAt(config, "files")) {
    const path = joinInside(place.folder, file);
    for (const object of await work.yaml.documents(await readEncrypted(walk, place, file), path))
      generators.push(toGenerator(walk, object, path));
  }
  for (const entry of listAt(config, "secretFrom")) {
    blockRender(work, checkKeys(mapAt(entry), "metadata type files binaryFiles envs", where));
    const secret = await readSecretFrom(walk, place, entry);
    if (work.isRendering) generators.push(toGenerator(walk, secret, where));
  }
  return generators;
}

/** The annotation chooses the program, whatever the kind is. Without it, Kustomize runs the installed plugin of that kind. */
async function checkConfig({ work, helm }: Walk, config: JsonObject, where: string): Promise<Refused | null> {
  if (helm === null) return cannotRender(`${where} is a KSOPS generator, which Flux does not run`);
  const keys = ["config.kubernetes.io/function", "config.k8s.io/function"];
  const annotations = mapAt(config, "metadata", "annotations");
  let isOther = "config.kubernetes.io/container" in annotations || "configFn" in mapAt(config, "metadata");
  for (const text of keys.map((key) => textAt(annotations, key)).filter(Boolean))
    isOther ||= !runsKsops(await work.yaml.map(text, where));
  return isOther
    ? unsupported(`a program other than the installed ksops in ${where}`)
    : checkKeys(config, "apiVersion kind metadata files secretFrom", where);
}

const runsKsops = (spec: JsonObject): boolean =>
  Object.keys(spec).join() === "exec" && /^(?:\/.*\/)?ksops$/.test(textAt(spec, "exec", "path"));

/** Returns "" while the inputs are being listed. */
async function readEncrypted({ work }: Walk, { files, folder }: Place, reference: string): Promise<string> {
  await work.step();
  const path = joinInside(folder, reference);
  await files.use(path, "other");
  return work.isRendering ? files.text(path) : "";
}

async function readSecretFrom(walk: Walk, place: Place, entry: Json): Promise<JsonObject> {
  const values = new Map<string, string>();
  for (const source of [...textsAt(entry, "files"), ...textsAt(entry, "binaryFiles")]) {
    const [, key, file = source] = /^([^=]+)=(.+)$/.exec(source) ?? [];
    values.set(key ?? posix.basename(file), await readEncrypted(walk, place, file));
  }
  for (const file of textsAt(entry, "envs")) {
    const text = await readEncrypted(walk, place, file);
    // SOPS leaves the keys readable only in a file that it takes for dotenv.
    if (!/^sops_mac=/m.test(text))
      blockRender(walk.work, cannotRender(`${joinInside(place.folder, file)} is not encrypted as a .env file`));
    for (const [, key = "", value = ""] of text.matchAll(/^[ \t]*(?:export +)?([\w.-]+) *=(.*)/gm))
      if (!key.startsWith("sops_")) values.set(key, value);
  }
  const { metadata = null, type = null } = mapAt(entry);
  return { apiVersion: "v1", kind: "Secret", metadata, type, data: Object.fromEntries(values) };
}

/** An edit of `images` or of a patch could reach an encrypted field of another kind, and no render would show it. */
function checkObject({ apiVersion, kind, metadata, type }: JsonObject, where: string): Refused | null {
  if (JSON.stringify([apiVersion, kind, metadata, type]).includes("ENC["))
    return cannotRender(
      `the kind, type or metadata in ${where} is encrypted, and the bot decrypts nothing`,
      "Encrypt only its values, with `encrypted_regex: ^(data|stringData)$` in .sops.yaml, or make this change in Git by hand.",
    );
  const isKnown = apiVersion === "v1" && (kind === "Secret" || kind === "ConfigMap");
  return isKnown ? null : unsupported(`the encrypted ${kind ?? "document"} in ${where}, only Secrets and ConfigMaps`);
}

function toGenerator({ dummies }: Walk, object: JsonObject, where: string): JsonObject {
  const refused = checkObject(object, where);
  if (refused !== null) throw refused;
  const name = textAt(object, "metadata", "name");
  const {
    "kustomize.config.k8s.io/needs-hash": needsHash,
    "kustomize.config.k8s.io/behavior": behavior = "",
    ...annotations
  } = mapAt(object, "metadata", "annotations");
  const values = { ...mapAt(object, "binaryData"), ...mapAt(object, "data"), ...mapAt(object, "stringData") };
  return {
    apiVersion: "builtin",
    kind: `${object.kind}Generator`,
    // Two generators of one object must differ in their own names.
    metadata: { name: `ksops-${hash("sha256", JSON.stringify(object))}` },
    name,
    namespace: textAt(object, "metadata", "namespace"),
    behavior,
    type: textAt(object, "type"),
    literals: Object.entries(values).map(([key, value]) => `${key}=${addDummy(dummies, name, value)}`),
    options: {
      labels: mapAt(object, "metadata", "labels"),
      annotations,
      disableNameSuffixHash: !/^(?:1|t|true)$/i.test(String(needsHash)),
      immutable: object.immutable === true,
    },
  };
}
