// Names the account that reads Secrets for people who may not, and the verbs that it serves.

import { botObjectName, type Installation } from "./installation.ts";

export const secretReaderUser = (installation: Installation): string => botObjectName(installation, "secret-reader");

/** `state`: names, dates and statuses. `plan`: also a release's content, of which people see only a redacted diff. */
export type SecretReaderUse = "state" | "plan";

/** Any other verb reads with the person's rights alone. List none that shows a release's values, manifests or notes. */
export const secretReaderVerbs: ReadonlyMap<string, SecretReaderUse> = new Map([
  ["certificates", "state"],
  ["secrets", "state"],
  ["helm list", "state"],
  ["helm history", "state"],
  ["helm status", "state"],
  ["helm rollback", "plan"],
  ["helm upgrade", "plan"],
  ["helm test", "plan"],
  ["helm install", "plan"],
  ["helm uninstall", "plan"],
]);
