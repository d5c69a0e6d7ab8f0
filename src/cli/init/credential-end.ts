// Warns if the bot's credential will expire.
import { at, type JsonObject, numberAt, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { parseCertificate } from "../../integrations/kubernetes/certificate.ts";
import type { KubeContext } from "../../integrations/kubernetes/contexts.ts";
import { kubeconfigEntries, userTokenFile, withFilesInline } from "./kubeconfig-entries.ts";
import type { InitContext } from "./run.ts";

export const ownContextHint =
  "To give the bot a lasting context of its own, see docs/operate/cluster-credentials.md#a-context-for-the-bot-without-a-cloud.";

export function warnOfExpiry({ questions, draft, kubeconfig }: InitContext, context: KubeContext): void {
  const { user } = kubeconfigEntries(context, kubeconfig);
  const [file, expiry] = [userTokenFile(user?.written ?? {}), credentialExpiry(withFilesInline(user))];
  const isCopied = draft.values !== null;
  if (file !== "" && isCopied)
    questions.warn(`The pod gets the token that is in ${file} now, and none that replaces it. ${ownContextHint}`);
  if (expiry === null) return;
  const consequence =
    file !== "" && !isCopied
      ? `The bot reads ${file} again, so something must renew it.`
      : `The bot then loses the cluster. ${ownContextHint}`;
  questions.warn(`The ${expiry.what} of this context ends at ${new Date(expiry.atMs).toJSON()}. ${consequence}`);
}

/** `kubectl create token` gives a token for an hour, and kubeadm a certificate for a year. */
function credentialExpiry(user: JsonObject): { readonly what: string; readonly atMs: number } | null {
  const provider = at(user, "auth-provider", "config");
  const token = textAt(user, "token") || (textAt(provider, "refresh-token") === "" ? textAt(provider, "id-token") : "");
  const [, claims = ""] = token.split(".");
  const seconds = numberAt(tryJson(Buffer.from(claims, "base64url").toString()), 0, "exp");
  if (seconds > 0) return { what: "token", atMs: seconds * 1000 };
  const certificate = parseCertificate(textAt(user, "client-certificate-data"));
  return certificate && { what: "certificate", atMs: certificate.notAfter };
}
