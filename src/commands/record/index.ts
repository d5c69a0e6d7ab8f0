// Lists the verbs for the audit log.
import { audit } from "./audit.ts";

export const auditVerbs = {
  title: "Audit log",
  verbs: [audit],
} as const;
