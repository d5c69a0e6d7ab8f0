// Lists the values that the bot hides in the spec of a pod, or in a workload's template.
import { hash } from "node:crypto";
import { getOrCompute } from "../core/async/memoize.ts";
import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../core/json/json.ts";
import { listContainers } from "../core/kube/containers.ts";
import { maskStored } from "../core/secrets/mask-by-origin.ts";
import { isRandom } from "../core/secrets/random-values.ts";
import { isHarmless, isPlainName } from "../core/secrets/secret-names.ts";

const none: readonly string[] = [];
/** A shorter value would match all over a log. */
const minLength = 4;
const minLineLength = 12;

/** Watches bring the same spec for each pod of a workload, and again with each change of its status. */
const bySpec = new Map<string, readonly string[]>();
const maxSpecs = 5_000;

/** Takes any object, also an item of a list, which has no `kind`. Returns the same list for equal specs. */
export function findSpecSecrets(object: Json | undefined): readonly string[] {
  const workload = at(object, "spec", "jobTemplate") ?? object;
  const spec = at(workload, "spec", "template", "spec") ?? at(workload, "spec");
  if (!isJsonObject(spec) || spec.containers === undefined) return none;

  // What is left out holds only names, which differ from pod to pod.
  const declared = {
    namespace: textAt(object, "metadata", "namespace"),
    containers: listContainers(spec, "all").map((container) => ({ ...mapAt(container), volumeMounts: [] })),
    volumes: listAt(spec, "volumes").filter(
      (volume) => !at(volume, "projected") && !at(volume, "persistentVolumeClaim"),
    ),
  };
  if (bySpec.size >= maxSpecs) bySpec.clear();
  return getOrCompute(bySpec, hash("sha256", JSON.stringify(declared), "base64"), () => listSecrets(declared));
}

function listSecrets(declared: Json): readonly string[] {
  const { hidden, shown } = maskAll(declared);
  if (hidden.length === 0) return none;

  // A value that is hidden whole may hold a password, which a program prints alone.
  const inner = hidden.flatMap((value) => maskAll(value).hidden);
  // What is hidden of an address may begin with its path.
  const tokens = hidden.flatMap((value) => value.match(/[A-Za-z\d]{16,}/g) ?? []).filter(isRandom);
  const values = new Set([...hidden, ...inner, ...tokens].flatMap(partsOf));

  const shownWords = asWords(JSON.stringify(shown));
  // To hide `postgres` in a log would give the password away. A commit may also be the image's tag.
  const isShown = (value: string): boolean =>
    (isPlainName(value) || /^[\da-f]{40}$/.test(value)) && shownWords.includes(asWords(value));
  return [...values].filter((value) => value.length >= minLength && !isHarmless(value) && !isShown(value));
}

function maskAll(value: Json): { readonly hidden: readonly string[]; readonly shown: Json } {
  const hidden: string[] = [];
  const shown = maskStored(value, (secret) => {
    hidden.push(secret.trim());
    return "***";
  });
  return { hidden, shown };
}

const asWords = (text: string): string => ` ${text.toLowerCase().replace(/[^a-z\d]+/g, " ")} `;

/** The value itself, the password of a login, the token after a scheme, or the lines of a file. */
function partsOf(value: string): readonly string[] {
  if (value.includes("\n")) {
    // A log may begin at any line, or put a prefix before each. The markers of a key must stay for the rules to see.
    const lines = value.split("\n").map((line) => line.trim());
    return [value, ...lines.filter((line) => line.length >= minLineLength && !line.startsWith("-----"))];
  }

  const secret = /^(?:[\w.%+-]*:(?!\/\/|\d{1,5}$)|(?:bearer|basic|token) +)(\S+)$/i.exec(value)?.[1];
  return secret === undefined ? [value] : [value, secret, percentDecoded(secret)];
}

const percentDecoded = (text: string): string =>
  text.replace(/%([2-7][\da-f])/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
