// Finds values that look random, apart from digests, ids, tags and public keys.
import { toSnakeCase } from "./secret-names.ts";
import type { Span } from "./secret-spans.ts";

const publicName =
  /(?:^|_)(?:[gu]{0,2}id|sha\d*|md5|digest|checksum|hash|etag|integrity|fingerprint|thumbprint|commit|rev|revision|version|release|build|trace|traceparent|tag|ref|image|name|namespace|host|hostname|bucket|arn|handle|serial|cipher|ca|ca_bundle|crt|cert|certificate|authority|pub|pub(?:lic)?_?key|site_?key)s?_(?:data_)?$/;
/** The algorithm in `HMAC_SHA256` is that of a key. `PBKDF2WithHmacSHA256` only names an algorithm. */
const keyName = /(?:^|(?<!pbkdf2_with|pbewith)_)(?:hmac|encryption|signing|pepper|salt)_(?:\w+_)?(?:sha\d*|md5|hash)_$/;

function isPublicName(name: string): boolean {
  const words = toSnakeCase(name);
  return /^checksum\//.test(name) || (publicName.test(words) && !keyName.test(words));
}

/** The first alternatives pass over what is public. Only the group is judged. */
const candidates =
  /-----BEGIN (?:CERTIFICATE|[A-Z ]{0,8}PUBLIC KEY)[A-Z ]{0,10}-----[^-]*|(?:\b(?:sha|SHA)\d{1,3}[:=-]|;base64,|AAAA[BCE][23]|LS0tLS1CRUdJTiBDRVJU)[\w+/]+|([\w+/!#$%^@-][\w+/!#$%^*@-]{11,}(?<!\*)={0,2})/g;
const nameBefore = /([\w./-]{1,60})["'\]]{0,2}(?:\s+value)?[\s=:>,("']{1,20}$/;

/** The lengths of a commit and of a SHA-256. `openssl rand -hex` gives them too, so the words before one decide. */
export const hasDigestLength = (value: string): boolean => /^(?:[\da-f]{40}|[\da-f]{64})$/.test(value);
const digestWord =
  /(?:commits?|sha\d*|hash|git|head|checkout|tree|blob|raw|archive|--hard|container|sandbox|(?:containerd|docker|cri-o):\/)[\s"'=:/-]{0,4}$|\.git[#@]$|githubusercontent\.com\/[\w./-]+$/i;
/** Beside the public names. An argument's name is the argument before it. */
const digestName = /(?:^|[_.-])(?:commits|git|gitsha|githash|head|container|sandbox)$|^(?:checkout|--hard)$/i;
/** Controllers and pipelines write sentences about commits and containers there. */
const reportName = /(?:message|change-cause)$/i;

function isDigest(text: string, { start, end }: Span, name: string): boolean {
  if (!hasDigestLength(text.slice(start, end))) return false;
  return (
    reportName.test(name) ||
    (start === 0 ? digestName.test(name) : digestWord.test(text.slice(Math.max(0, start - 120), start)))
  );
}

/** `name` is that of the whole text. */
export function* randomSpans(text: string, name: string): Iterable<Span> {
  if (!text.includes("\n") && isPublicName(name)) return;
  for (const { 1: found, index } of text.matchAll(candidates)) {
    if (found === undefined) continue;
    const parts = isRandom(found) ? [{ 0: found, index: 0 }] : found.matchAll(/[A-Za-z\d+]{16,}/g);
    for (const part of parts) {
      const [start, end] = [index + part.index, index + part.index + part[0].length];
      if (!isRandom(part[0]) || /^(?:-\d{1,12})?\.[a-z][a-z\d-]{1,20}\b/.test(text.slice(end, end + 40))) continue;
      if (isDigest(text, { start, end }, name)) continue;
      const before = text.slice(Math.max(0, index - 60), index);
      const isImageTag = /\w\/[\w.-]+:$/.test(before);
      if (!isImageTag && !isPublicName(nameBefore.exec(before)?.[1] ?? "")) yield { start, end };
    }
  }
}

/** A random text often changes between capitals, small letters and digits, and little of it can be pronounced. */
export function isRandom(value: string): boolean {
  if (/^[\da-f]+$/i.test(value)) return /^(?=.*\d[a-f]).{32}/i.test(value);
  const pieces = value.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g) ?? [];
  const changes = pieces.length - (value.match(/[A-Za-z\d]+/g)?.length ?? 0);
  // A ULID begins with its time.
  if (!/[a-z]/.test(value) || !/[A-Z]/.test(value)) return /^(?!01.{24}$)[a-z\d]{20,}=*$/i.test(value) && changes >= 5;
  // Padded base64.
  if (value.length % 4 === 0 && /^[A-Za-z\d+/]{20,}==$/.test(value) && changes >= 4) return true;
  const words = pieces.filter((piece) => /^(?=.*[aeiouy])(?!.*[^aeiouy]{4}).{3}/i.test(piece));
  const readable = words.filter((piece) => /[a-z]/.test(piece)).join("").length / value.length;
  return (
    changes >= pieces.join("").length * 0.27 &&
    readable < (/\d\D+\d/.test(value) ? 0.6 : 0.45) &&
    !/%[\dA-F]{2}.*%|\dT\d{4}/.test(value.slice(0, 40))
  );
}

/** One random word with capitals and small letters, which no name in Kubernetes is. */
export const isMixed = (value: string): boolean =>
  /^[\w+/=!#$%^*@-]{10,}$/.test(value) && /[A-Z]/.test(value) && /[a-z]/.test(value) && isRandom(value);

/** How people meet a rule for passwords: `Quince2031!`. */
export const isWordWithNumber = (value: string): boolean => /^[A-Z][a-z]{3,}\d+[!#$%*]*$/.test(value);
