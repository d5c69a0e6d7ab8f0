// Splits an image into the parts that charts and kustomizations set, and finds the assignments that give another image.
import { parseImage as parseName } from "../images.ts";
import type { Assignment, Path } from "./assignments.ts";

export interface Image {
  readonly name: string;
  /** "" if the image has none, and likewise for `digest`. */
  readonly tag: string;
  readonly digest: string;
  /** `TAG`, or `TAG@DIGEST`. */
  readonly version: string;
}

export function parseImage(image: string): Image {
  const { repository: name, tag, digest } = parseName(image);
  return { name, tag, digest, version: digest === "" ? tag : `${tag}@${digest}` };
}

/** `part` is `whole`, or its end after a registry that is written elsewhere. */
export const endsImage = (whole: string, part: string): boolean =>
  part !== "" && (whole === part || whole.endsWith(`/${part}`));

/** Returns the value that `part` needs so that `from` becomes `to`, or null if the beginning changes too. */
export function newEnding(from: string, to: string, part: string): string | null {
  const beginning = from.slice(0, from.length - part.length);
  return to.startsWith(beginning) ? to.slice(beginning.length) : null;
}

/** The key of a tag, and its sibling scalars by their keys. */
export interface ImageKeys {
  readonly tag: Path;
  readonly siblings: ReadonlyMap<string, string>;
}

export const nameKey = ({ siblings }: ImageKeys, from: Image): string | undefined =>
  [...siblings].find(([key, value]) => /repo|image|name/i.test(key) && endsImage(from.name, value))?.[0];

/** Charts join the parts in different ways, so there are several attempts. The render decides. */
export function imageAttempts(keys: ImageKeys, from: Image, to: Image): readonly (readonly Assignment[])[] {
  const setKey = (key: string, value: string): Assignment => ({ path: [...keys.tag.slice(0, -1), key], value });
  const setTag = (value: string) =>
    keys.siblings.get(String(keys.tag.at(-1))) === value ? [] : [{ path: keys.tag, value }];
  const hasDigest = (keys.siblings.get("digest") ?? "") !== "";
  const tag = [...setTag(to.version), ...(hasDigest ? [setKey("digest", "")] : [])];
  const digest = [...(to.tag === "" || to.tag === from.tag ? [] : setTag(to.tag)), setKey("digest", to.digest)];
  const versions = [
    ...(to.digest !== "" && (keys.siblings.has("digest") || to.tag === "") ? [digest] : []),
    ...(to.tag === "" ? [] : [tag]),
  ];
  const names =
    from.name === to.name
      ? [[]]
      : nameAttempts(keys, from, to).map((pairs) => pairs.map(([key, value]) => setKey(key, value)));
  return names.flatMap((name) =>
    from.version === to.version ? [name] : versions.map((version) => [...name, ...version]),
  );
}

function nameAttempts(keys: ImageKeys, from: Image, to: Image): readonly (readonly (readonly [string, string])[])[] {
  const key = nameKey(keys, from) ?? "repository";
  const old = keys.siblings.get(key);
  const [registry = "", ...rest] = to.name.split("/");
  const ending = newEnding(from.name, to.name, old ?? from.name);
  const whole = ending === null ? [] : [[[key, ending] as const]];
  const split = [["registry", registry] as const, ...(old === rest.join("/") ? [] : [[key, rest.join("/")] as const])];
  return rest.length > 0 && (ending === null || old === undefined) ? [...whole, split] : whole;
}
