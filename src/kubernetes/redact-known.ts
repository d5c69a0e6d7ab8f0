// Learns the values of Secrets, and hides them and copies of manifests in everything shown with them.

import type { V1Secret } from "@kubernetes/client-node";
import { afterSteps, atOnce, inSlices, mapSteps, type Steps } from "../core/async/steps.ts";
import type { Json, JsonObject } from "../core/json/json.ts";
import { type Entry, entriesOf } from "../core/json/json-steps.ts";
import { type Field, isJsonObject, listAt, textAt } from "../core/kube/fields.ts";
import { isTag, secretTag } from "./redact.ts";
import { decodeLayers, isManifestText, isSecretText } from "./redact-copies.ts";
import { type Found, SecretSearch } from "./redact-search.ts";
import { collectSecretValuesSteps, isSecretObject } from "./redact-values.ts";

const valueFields: ReadonlySet<string> = new Set<Field<V1Secret>>(["data", "stringData"]);

export interface KnownSecrets {
  /** Remembers what the Secrets in it hold, at any depth and in copies too. */
  learn(value: Json): void;
  /**
   * Replaces with tags the known values, nested Secrets, texts that hold one, and copies of manifests in annotations.
   * Equal texts get equal tags. Returns the same value if there is nothing to hide.
   */
  hide<T extends Json>(value: T): T;
  /** The same for a large value. Other work runs in between. */
  hideInSlices<T extends Json>(value: T): Promise<T>;
}

/** Types of objects stay readable, whatever a Secret holds; so do images, since people approve what is to run. */
const staysReadable: ReadonlyMap<string, RegExp> = new Map([
  ["apiVersion", /^(?:[a-z0-9.-]+\/)?v[0-9]+(?:(?:alpha|beta)[0-9]+)?$/],
  ["kind", /^[A-Z][A-Za-z0-9]*$/],
  ["image", /^[\w.:/@-]+$/],
]);

/** Maps with user-defined keys, in which `image` has no special meaning. */
const userKeyedMap = /(?:data|annotations|labels|selector|parameters)$/i;

/** The kind of map that a value is in, which decides what its key means. */
type Place = "Kubernetes'" | "people's" | "annotations";

function placeUnder(field: string, place: Place): Place {
  if (place === "annotations" || field === "annotations") return "annotations";
  return userKeyedMap.test(field) ? "people's" : "Kubernetes'";
}

/** `readable` lists further names that stay visible like those of the objects, even if a Secret holds the same text. */
export function knownSecrets(key: Uint8Array, readable: readonly string[] = []): KnownSecrets {
  const search = new SecretSearch();
  const names = new Set(readable);

  const learnSteps = (value: Json): Steps<void> => {
    for (const object of Array.isArray(value) ? listAt(value) : [value])
      for (const field of ["name", "namespace"] as const) names.add(textAt(object, "metadata", field));
    return afterSteps(collectSecretValuesSteps(value), (secrets) => {
      for (const secret of secrets) search.add(secret);
    });
  };

  const learn = (value: Json): void => atOnce(learnSteps(value));

  const findSecrets = (text: string): readonly Found[] =>
    search.in(text).filter(({ value }) => !names.has(value.toString("utf8")));

  const hideText = (text: string): string => {
    if (isTag(text) || names.has(text)) return text;
    let shown = "";
    let from = 0;
    for (const { start, end, value } of findSecrets(text)) {
      shown += text.slice(from, start) + secretTag(key, "", value);
      from = end;
    }
    return from === 0 ? text : shown + text.slice(from);
  };

  const tagWhole = (text: string): string => (isTag(text) ? text : secretTag(key, "", Buffer.from(text, "utf8")));

  /** Hides a whole text if it is a copy, or if it holds a known value in an encoding that can't be masked in place. */
  const hideLayers = (text: string, isCopy: (layer: string) => boolean): string => {
    const layers = decodeLayers(text);
    if (layers === null || layers.some(isCopy)) return tagWhole(text);
    const shown = hideText(text);
    const others = shown === text ? layers : (decodeLayers(shown) ?? []);
    return others.slice(1).some((layer) => findSecrets(layer).length > 0) ? tagWhole(text) : shown;
  };

  /** For a text that may contain a Secret's value and stay readable. It is hidden only if it may be a copy of a Secret. */
  const hideCopy = (text: string): string => (decodeLayers(text)?.some(isSecretText) === false ? text : tagWhole(text));

  const hideIn = (value: Json, place: Place): Steps<Json> => {
    if (typeof value === "string") return hideLayers(value, place === "annotations" ? isManifestText : isSecretText);
    if (typeof value === "number") {
      const shown = hideText(String(value));
      return shown === String(value) ? value : shown;
    }
    if (Array.isArray(value)) {
      const join = (items: Json[]): Json => (items.every((item, index) => item === value[index]) ? value : items);
      return mapSteps(listAt(value), (item) => hideIn(item, "Kubernetes'"), join);
    }
    return isJsonObject(value) ? hideMap(value, place) : value;
  };

  const hideMap = (map: JsonObject, place: Place): Steps<JsonObject> => {
    const isSecret = isSecretObject(map);
    const hideItem = (field: string, item: Json): Steps<Json> => {
      if (isSecret && valueFields.has(field)) return mapTexts(item, tagWhole);
      const isReadable = place === "Kubernetes'" && typeof item === "string" && staysReadable.get(field)?.test(item);
      return isReadable === true ? hideCopy(item) : hideIn(item, placeUnder(field, place));
    };
    const hideEntry = ([field, item]: Entry): Steps<Entry> => {
      // Kubernetes' own fields are words of letters, and stay; people's keys can be anything.
      const shownField = /^[A-Za-z]+$/.test(field) ? field : hideText(field);
      return afterSteps(hideItem(field, item), (shown): Entry => [shownField, shown]);
    };
    return mapSteps(entriesOf(map), hideEntry, (hidden: Entry[]) =>
      hidden.every(([field, item]) => item === map[field]) ? map : Object.fromEntries(hidden),
    );
  };

  return {
    learn,
    hide: <T extends Json>(value: T): T => {
      learn(value);
      return atOnce(hideIn(value, "Kubernetes'")) as T;
    },
    hideInSlices: async <T extends Json>(value: T): Promise<T> => {
      await inSlices(() => learnSteps(value));
      return (await inSlices(() => hideIn(value, "Kubernetes'"))) as T;
    },
  };
}

function mapTexts(value: Json, change: (text: string) => string): Json {
  if (isJsonObject(value)) {
    const entries = Object.entries(value).map(([field, item]): [string, Json] => [field, mapTexts(item, change)]);
    return entries.every(([field, item]) => item === value[field]) ? value : Object.fromEntries(entries);
  }
  return value === null ? value : change(typeof value === "string" ? value : JSON.stringify(value));
}

const outcomeKinds: ReadonlySet<unknown> = new Set(["refusal", "refused", "stale", "unknown"]);

/** How server-side apply says what a Secret holds instead of a text, however short (structured-merge-diff, `typed/helpers.go`). */
const unexpected = /(Kind=Secret\b.*?: expected [^,;]+, got )[^;]+/gs;

/** Hides secret values in a refusal or outcome. Webhooks and validation quote the values that they refuse. */
export function hideSecretsInOutcome<T>({ hide }: Pick<KnownSecrets, "hide">, data: T): T {
  if (typeof data !== "object" || data === null || !("kind" in data) || !outcomeKinds.has(data.kind)) return data;
  const fields = Object.entries(data).map(([field, value]): [string, unknown] => {
    if (field === "refusal") return [field, hideSecretsInOutcome({ hide }, value)];
    if (field === "faults") return [field, hide(value as Json)];
    return [
      field,
      (field === "message" || field === "says") && typeof value === "string"
        ? hide(value.replace(unexpected, "$1***"))
        : value,
    ];
  });
  return Object.fromEntries(fields) as T;
}
