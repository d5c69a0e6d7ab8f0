// Collects the values that masking hides in a record's objects, and replaces them where the record repeats them.
import type { Json } from "../../core/json/json.ts";
import { isJsonObject } from "../../core/json/json.ts";
import type { FieldStep } from "../../core/records/edit.ts";
import { maskStored } from "../../core/secrets/mask-by-origin.ts";
import type { Mask } from "../../core/secrets/secret-names.ts";
import { diffTags } from "../../core/secrets/secret-tag.ts";
import { redact } from "../../core/secrets/secrets.ts";

/** These fields hold the bot's own words and hashes, and the names of objects. */
const harmlessFields: ReadonlySet<string> = new Set([
  "id",
  "kind",
  "verb",
  "object",
  "operation",
  "level",
  "digest",
  "cluster",
  "environment",
  "identity",
]);

/** These hold nothing but values. Elsewhere a short secret may be a part of any word. */
const valueFields: ReadonlySet<string> = new Set(["value", "text", "before", "after", "set"]);
const minLengthInWords = 8;

export class FoundSecrets {
  readonly #tagKey: Uint8Array;
  readonly #tags = new Map<string, string>();
  readonly #masked: Json[] = [];
  #visibleText: string | null = null;

  constructor(tagKey: Uint8Array) {
    this.#tagKey = tagKey;
  }

  /** Gives the tags that the card of the named thing has, and remembers each value. */
  mask(name: string): Mask {
    const tag = diffTags(this.#tagKey, name);
    return (secret, kind) => {
      const tagged = tag(secret, kind);
      // A patch or a manifest in JSON has the value with escapes.
      for (const form of [secret, JSON.stringify(secret).slice(1, -1)]) if (form !== "") this.#tags.set(form, tagged);
      return tagged;
    };
  }

  /** Looks at a value in its place, since its name may be all that marks it as a secret. */
  addField(name: string, path: readonly FieldStep[], value: Json | undefined): void {
    if (value !== undefined) maskStored(path.reduceRight(wrapInStep, value), this.mask(name));
  }

  /** A weak password may also be the name of its workload. What a masked object still shows is replaced nowhere. */
  addVisible(masked: Json): void {
    this.#masked.push(masked);
    this.#visibleText = null;
  }

  /** Redacts every text in a record, apart from the objects of its changes, which are masked already. */
  replaceIn<T>(record: T): T {
    return this.#replace(record as Json, minLengthInWords) as T;
  }

  #replace(value: Json, minLength: number): Json {
    if (typeof value === "string") return redact(this.#replaceInText(value, minLength));
    if (Array.isArray(value)) return value.map((item) => this.#replace(item, minLength));
    if (!isJsonObject(value)) return value;

    const entries = Object.entries(value).map(([field, item]) => {
      const isMasked = isChangeSide(value, field) || (harmlessFields.has(field) && minLength === minLengthInWords);
      return [field, isMasked ? item : this.#replace(item, valueFields.has(field) ? 1 : minLength)];
    });
    return Object.fromEntries(entries);
  }

  #replaceInText(text: string, minLength: number): string {
    let replaced = text;
    for (const [secret, tag] of this.#tags) {
      const isRepeated = secret.length >= minLength && replaced.includes(secret);
      if (isRepeated && !this.#isVisible(secret)) replaced = replaced.replaceAll(secret, tag);
    }
    return replaced;
  }

  #isVisible(secret: string): boolean {
    this.#visibleText ??= JSON.stringify(this.#masked);
    return this.#visibleText.includes(secret);
  }
}

function isChangeSide({ kind }: { readonly kind?: Json }, field: string): boolean {
  return (kind === "object" || kind === "effect" || kind === "setting") && ["before", "after", "input"].includes(field);
}

function wrapInStep(inner: Json, step: FieldStep): Json {
  if (typeof step === "string") return { [step]: inner };
  return [typeof step === "object" && isJsonObject(inner) ? { ...step, ...inner } : inner];
}
