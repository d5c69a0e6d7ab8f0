// Detects credentials in what people type.
// A match refuses the command, so these patterns are stricter than those used for redaction.
import { type Refusal, refuse } from "../refusal.ts";
import { vendorTokens } from "./vendor-tokens.ts";

/** Each starts with a fixed text and has a bounded length, so no input makes it slow. */
const shapes: Readonly<Record<string, RegExp>> = {
  "private key": /-----BEGIN [A-Z0-9 ]{0,20}PRIVATE KEY(?: BLOCK)?-----[\s\S]{0,120}?[A-Za-z0-9+/]{40}/,
  "Slack token": /\b(?:xox[a-z]-\d{6,20}|xapp-\d-[A-Z0-9]{8,20})-[A-Za-z0-9-]{16}/,
  "Slack webhook": /hooks\.slack\.com\/services\/T\w{6,20}\/B\w{6,20}\/\w{20}/,
  JWT: /(?<![\w-])eyJ[\w-]{10,2000}\.eyJ[\w-]{10,8000}\.[\w-]{10}/,
  "AWS secret key": /(?:aws_secret_access_key|AWS_SECRET_ACCESS_KEY)["' :=]{1,6}[A-Za-z0-9/+]{40}/,
  "GitHub token": /\b(?:gh[pousr]_[A-Za-z0-9]{36}|github_pat_\w{60})/,
  "GitLab token": /\bgl(?:pat|dt|rt)-(?=[\w-]{0,19}[A-Z])[\w-]{20}/,
  "npm token": /\bnpm_[A-Za-z0-9]{36}\b/,
  "Google key": /\bAIza[\w-]{35}/,
  "Stripe key": /\b[rs]k_live_[A-Za-z0-9]{20}/,
  ...Object.fromEntries(vendorTokens.map(({ kind, pattern }) => [kind, pattern])),
  "bearer token": /\b[Bb]earer (?=[\w.~+/-]{0,40}(?=[A-Za-z]{0,11}\d)[A-Za-z0-9]{12})[\w.~+/-]{24}/,
  "password in a URL":
    /:\/\/[\w.%+-]{0,100}:(?![$%]|&lt;|(?:password|PASSWORD|secret|REDACTED|x{1,20})@)[\w.~%!$&;+=-]{6,200}@(?!sha256:)/,
};

const anyShape = new RegExp(
  Object.values(shapes)
    .map(({ source }) => source)
    .join("|"),
);

/** Returns the kinds of credentials in the text, never their values. */
export function credentialKinds(text: string): readonly string[] {
  if (!anyShape.test(text)) return [];
  return Object.entries(shapes).flatMap(([kind, shape]) => (shape.test(text) ? [kind] : []));
}

/** `what` names the input, such as “command” or “manifest”. Returns null if nothing was found. */
export function credentialRefusal(what: string, found: readonly string[]): Refusal | null {
  if (found.length === 0) return null;
  const kinds = found.slice(0, 10).join("; ") + (found.length > 10 ? ` and ${found.length - 10} more` : "");
  return refuse(
    "contains-credential",
    `The ${what} seems to contain a credential: ${kinds}.`,
    "Nothing was done. Send it again without the credential. Then replace the credential: it has been in Slack. Keep the new one in a Secret.",
  );
}
