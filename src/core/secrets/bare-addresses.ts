// Finds the password in an address without a scheme: `user:password@host`.
import { isMixed } from "./random-values.ts";
import { isHarmless, isPlainName } from "./secret-names.ts";
import type { Span } from "./secret-spans.ts";

/** A digest follows an image's tag, and a version a package's name. */
const atHost = /@(?!sha\d{1,3}:)(?=([A-Za-z][\w.-]{0,252}|\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]{2,39}\])(:\d|\/)?)/g;
const maxLoginLength = 300;
const wordStart = /[\s"'<>`,{[]/;
const login = /(?<![\w.%+-])([A-Za-z_][\w.%+-]{0,99}):(.+)$/;

/** What follows these is an address of a person, or a package. */
const publicScheme = /^(?:mailto|sips?|xmpp|acct|npm|jsr|pkg|serviceAccount|group)$/i;
const mailbox = /^[a-z][a-z._+-]*\d{0,4}$/;
const server =
  /^(?:smtp|imap|mail|s?ftp|ldap|proxy|db|database|postgres(?:ql)?|pg|mysql|mariadb|mongo(?:db)?|redis|rabbit(?:mq)?|broker)(?![a-z])|\.(?:svc|local|internal)$|^[\d.]+$/i;

/** In `text`, a prefixed e-mail address such as `oidc:ana@acme.example` is spared. In a `variable` it is a login. */
export function* barePasswordSpans(text: string, place: "text" | "variable"): Iterable<Span> {
  if (!text.includes("@")) return;

  for (const { 1: host = "", 2: portOrPath, index } of text.matchAll(atHost)) {
    const [, user = "", password = ""] = login.exec(wordBefore(text, index)) ?? [];
    if (!mayBePassword(password) || publicScheme.test(user)) continue;

    const isMail = place === "text" && portOrPath === undefined && isMailAddress(password, host);
    if (!isMail) yield { start: index - password.length, end: index };
  }
}

/** A slash belongs to a path, as in `registry:5000/shop@latest`, unless the whole looks random. */
const mayBePassword = (text: string): boolean =>
  !isHarmless(text) && !text.startsWith("//") && (!text.includes("/") || isMixed(text));

const isMailAddress = (name: string, host: string): boolean =>
  (isPlainName(name) || mailbox.test(name)) && host.includes(".") && !server.test(host);

function wordBefore(text: string, end: number): string {
  let start = end;
  while (start > 0 && end - start < maxLoginLength && !wordStart.test(text.charAt(start - 1))) start -= 1;
  return text.slice(start, end);
}
