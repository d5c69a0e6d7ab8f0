// Parses and compares image names, and shortens them for titles and tables. The diff shows the full name.

/** `registry.acme.example/shop/checkout:v2.41.3` → `checkout:v2.41.3`. */
export function shortImage(image: string): string {
  return image.split("/").at(-1) ?? image;
}

export interface ImageName {
  /** The repository with its registry, as written. */
  readonly repository: string;
  /** "" where it has none, as for `digest`. */
  readonly tag: string;
  readonly digest: string;
}

export function parseImage(image: string): ImageName {
  const [named = "", digest = ""] = image.split("@");
  const [, repository = named, tag = ""] = /^(.*):([^/:]+)$/.exec(named) ?? [];
  return { repository, tag, digest };
}

/** `nginx` → `docker.io/library/nginx`, as container runtimes report it (distribution/reference, ParseNormalizedNamed). */
export function fullRepository(image: string): string {
  const { repository } = parseImage(image);
  const hasRegistry = /^([^/]*[.:][^/]*|localhost)\//.test(repository);
  const full = hasRegistry ? repository.replace(/^index\.docker\.io\//, "docker.io/") : `docker.io/${repository}`;
  return full.replace(/^docker\.io\/(?=[^/]+$)/, "docker.io/library/");
}

/** With a digest, the tag does not count: the runtime ignores it. A tag alone is never the same as a digest. */
export function isSameImage(a: string, b: string): boolean {
  const version = ({ tag, digest }: ImageName): string => digest || tag || "latest";
  return fullRepository(a) === fullRepository(b) && version(parseImage(a)) === version(parseImage(b));
}

/** For a sentence: `checkout:v2`, or `checkout@sha256:` with twelve digits where it has no tag. */
export function formatVersion(image: string): string {
  const { repository, tag, digest } = parseImage(shortImage(image));
  return tag === "" && digest !== "" ? `${repository}@${digest.slice(0, 19)}` : `${repository}${tag && `:${tag}`}`;
}

/** A prefix such as `v` or `release-`, the numbers, and a suffix. Seven digits may be a commit or a date. */
const versionTag = /^((?:[a-z]+[-_])*v?)(\d+(?:\.\d+)+|\d{1,6})([-_][\w.-]+)?$/i;
const preRelease = /^[-_](?:alpha|beta|rc|pre|preview|dev|snapshot|hotfix)(?:[.-]?\d+)?(?=$|[-_])/i;
const variant =
  /^(?:-(?:alpine|slim|distroless|debian|ubuntu|ubi|bookworm|bullseye|trixie|jammy|noble|jre|jdk|fpm|amd|arm)[\d.]*)*$/;

/**
 * Spells a version as the running tag is: `3.3` after `v3.2-alpine` is `v3.3-alpine`. It is not sure if the running tag
 * has another suffix, such as a commit, which the new tag may have with another value.
 */
export function spellLikeTag(typed: string, running: string): { readonly tag: string; readonly isSure: boolean } {
  const [, prefix, old = "", suffix = ""] = versionTag.exec(running) ?? [];
  const [, ownPrefix = "", numbers, ownSuffix] = versionTag.exec(typed) ?? [];
  if (prefix === undefined || numbers === undefined || ownPrefix.length > 1) return { tag: typed, isSure: true };
  // A build number or a date says nothing about how a version is spelled, nor the other way round.
  if (old.includes(".") !== numbers.includes(".") && (prefix !== "v" || !numbers.includes(".")))
    return { tag: typed, isSure: true };
  const rest = suffix.replace(preRelease, "");
  const end = ownSuffix ?? (variant.test(rest) ? rest : null);
  return { tag: `${prefix}${numbers}${end ?? ""}`, isSure: end !== null };
}
