// Sentences for the audit events of a recorded shell up to its start.

import { textAt } from "../../core/json/json.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import { say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

function describeShell({ details }: AuditRecord): string {
  const pod = `${textAt(details, "namespace")}/${textAt(details, "pod")}`;
  return `the recorded shell ${textAt(details, "shell")} in pod ${pod} on ${textAt(details, "cluster")}`;
}

export const shellStartSentences = {
  "shell.confirmed": {
    did: (record, names) => say`${names.actor(record)} typed the code of ${describeShell(record)}`,
    not: "the code of a shell was not taken",
  },
  "shell.opened": {
    did: (record, names) => say`${names.actor(record)} opened ${describeShell(record)}`,
    not: "a shell was not opened",
  },
} as const satisfies Record<string, SentenceTemplate>;
